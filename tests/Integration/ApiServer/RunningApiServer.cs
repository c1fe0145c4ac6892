using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Authentication;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Hosting;

namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>
/// An API server with the store of a test, and a client for the administrator. It runs in this process unless programs were chosen.
/// </summary>
public sealed class RunningApiServer : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly TemporaryFolder _folder = new();
    private readonly HttpClient _http;
    private readonly CollectedLog _errors = new(LogLevel.Error);
    private readonly Task _running = Task.CompletedTask;
    private readonly ChildProcess? _process;

    private RunningApiServer(string? programs, string store, Func<ApiServerOptions, ApiServerOptions>? configure)
    {
        int port = Port = Ports.Take();
        File.WriteAllText(_folder["tokens.csv"], $"{UserToken},alice,1\n");
        var certificates = new ApiCertificates(_folder);
        File.WriteAllText(Kubeconfig,
            Machinery.Cluster.Pki.Kubeconfig.Text($"https://127.0.0.1:{port}", File.ReadAllText(_folder["ca.crt"]), "admin",
                certificates.Administrator));
        _http = new HttpClient(new SocketsHttpHandler { SslOptions = certificates.ClientOptions })
        {
            BaseAddress = new Uri($"https://127.0.0.1:{port}"),
        };
        var options = new ApiServerOptions
        {
            MultiTenant = true,
            BindAddress = "127.0.0.1",
            AdvertiseAddress = "10.9.8.7",
            SecurePort = port,
            TlsCertFile = _folder["server.crt"],
            TlsPrivateKeyFile = _folder["server.key"],
            Store = new StoreOptions { Servers = [store] },
            Authentication = new AuthenticationOptions { ClientCaFile = _folder["ca.crt"], TokenAuthFile = _folder["tokens.csv"] },
        };
        options = configure?.Invoke(options) ?? options;
        if (programs is not null)
        {
            _process = ChildProcess.Start(Path.Combine(programs, "mk-apiserver"), ChangedFlags.Of(options, new ApiServerOptions()));
            return;
        }

        ILoggerFactory loggers = LoggerFactory.Create(logs => logs.AddProvider(_errors));
        var host = Host.CreateEmptyApplicationBuilder(settings: null);
        host.Services.AddSingleton(loggers).LeaveSignalsToProcess().AddApiServer(options, new Embedding { Stages = Remember });
        _running = host.Build().RunAsync(_stop.Token);
    }

    /// <summary>The token of a user without permissions.</summary>
    public const string UserToken = "alice-has-a-token";

    public int Port { get; }

    /// <summary>The stages of requests and the storage layer, if the server runs in this process.</summary>
    public object[] Parts { get; private set; } = [];

    /// <summary>The administrator's client.</summary>
    public HttpClient Http => _http;

    /// <summary>The administrator's kubeconfig, for other processes.</summary>
    public string Kubeconfig => _folder["admin.conf"];

    /// <summary>The errors that the server has logged.</summary>
    public IEnumerable<string> Errors =>
        _process?.Output.Split('\n').Where(line => line is ['E' or 'F', '0' or '1', ..]) ?? _errors.Lines;

    public static Task<RunningApiServer> StartAsync(string store, Func<ApiServerOptions, ApiServerOptions>? configure = null) =>
        StartFromAsync(TestedPrograms.Chosen, store, configure);

    /// <summary>For tests of exceptions, and of options that have no flag.</summary>
    public static Task<RunningApiServer> StartInProcessAsync(string store, Func<ApiServerOptions, ApiServerOptions> configure) =>
        StartFromAsync(programs: null, store, configure);

    /// <param name="programs">The folder with mk-apiserver; null for a server in this process.</param>
    public static async Task<RunningApiServer> StartFromAsync(string? programs, string store,
        Func<ApiServerOptions, ApiServerOptions>? configure = null)
    {
        var server = new RunningApiServer(programs, store, configure);
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        while (!await IsReadyAsync(server._http))
        {
            if (server._running.IsCompleted) await server._running;
            if (server._process is { HasEnded: true } ended) Assert.Fail(ended.Output);
            await Task.Delay(50, patience.Token);
        }

        return server;
    }

    public Task<Answer> SendAsync(HttpMethod method, string path, JsonNode? body = null, string contentType = "application/json",
        string accept = "application/json") =>
            SendAsync(method, path, body is null ? null : Encoding.UTF8.GetBytes(body.ToJsonString()), contentType, accept);

    public async Task<Answer> SendAsync(HttpMethod method, string path, byte[]? body, string contentType,
        string accept = "application/json")
    {
        using var request = new HttpRequestMessage(method, path);
        request.Headers.Accept.ParseAdd(accept);
        if (body is not null)
        {
            request.Content = new ByteArrayContent(body);
            request.Content.Headers.ContentType = new MediaTypeHeaderValue(contentType);
        }

        using HttpResponseMessage response = await _http.SendAsync(request);
        string text = await response.Content.ReadAsStringAsync();
        string warning = response.Headers.TryGetValues("Warning", out IEnumerable<string>? values) ? string.Join('\n', values) : "";
        JsonObject json = text is ['{', ..] ? JsonNode.Parse(text, documentOptions: ApiJson.ReadingDocuments)!.AsObject() : [];
        return new Answer((int)response.StatusCode, json, warning);
    }

    /// <summary>All further requests are sent as this user.</summary>
    public void Impersonate(string user) => _http.DefaultRequestHeaders.Add("Impersonate-User", user);

    public Task<Answer> GetAsync(string path) => SendAsync(HttpMethod.Get, path);

    public Task<string> ReadTextAsync(string path) => _http.GetStringAsync(path);

    public async Task<JsonObject> CreateConfigMapAsync(string name, string value = "v")
    {
        Answer answer = await SendAsync(HttpMethod.Post, "/api/v1/namespaces/default/configmaps", ConfigMap(name, value));
        Assert.Equal(201, answer.Code);
        return answer.Body;
    }

    public static JsonObject ConfigMap(string name, string value) => new()
    {
        ["apiVersion"] = "v1",
        ["kind"] = "ConfigMap",
        ["metadata"] = new JsonObject { ["name"] = name },
        ["data"] = new JsonObject { ["k"] = value },
    };

    /// <summary>The events of a watch, until it ends.</summary>
    public async IAsyncEnumerable<(string Type, JsonObject Object)> WatchAsync(string path, string? accept = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path) { Version = _http.DefaultRequestVersion };
        if (accept is not null) request.Headers.Accept.ParseAdd(accept);
        using HttpResponseMessage response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        using var lines = new StreamReader(await response.Content.ReadAsStreamAsync());
        while (await lines.ReadLineAsync() is { } line)
        {
            JsonNode frame = JsonNode.Parse(line, documentOptions: ApiJson.ReadingDocuments)!;
            yield return ((string)frame["type"]!, frame["object"]!.AsObject());
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.WaitAsync(TimeSpan.FromMinutes(5));
        if (_process is not null) await StopAsync(_process);
        _http.Dispose();
        _errors.Dispose();
        _stop.Dispose();
        _folder.Dispose();
    }

    public static async Task<bool> IsReadyAsync(HttpClient http)
    {
        try
        {
            using HttpResponseMessage response = await http.GetAsync("/readyz");
            return response.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    private IReadOnlyList<Stage> Remember(IReadOnlyList<Stage> stages, ServerParts parts)
    {
        Parts = [stages, parts];
        return stages;
    }

    private static async Task StopAsync(ChildProcess process)
    {
        await using (process)
        {
            if (!process.HasEnded) Signal.Terminate.Send(process.Id);
            Assert.True(await process.WaitForExitAsync() == 0, process.Output);
        }
    }
}

public sealed record Answer(int Code, JsonObject Body, string Warning)
{
    public string Version => (string?)Body["metadata"]?["resourceVersion"] ?? "";

    public string Reason => (string?)Body["reason"] ?? "";

    public IEnumerable<string> Names => Body["items"]!.AsArray().Select(i => (string)i!["metadata"]!["name"]!);
}
