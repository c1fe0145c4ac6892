using System.Net;
using System.Net.Sockets;
using MiniKube.Addons.Gateway;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers.Gateways;

namespace MiniKube.Gateway.Tests.World;

/// <summary>The real add-on on an API in memory, with a Service for each backend. Its clients reach it under any host name.</summary>
public abstract class GatewayWorld(Backends backends) : IClassFixture<Backends>, IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private readonly CancellationTokenSource _stop = new();
    private KubeClient? _client;
    private GatewayProcess? _process;
    private Task _running = Task.CompletedTask;

    private protected InMemoryApi Api { get; } = new();

    protected Backends Backends => backends;

    protected AccessLog AccessLog { get; } = new();

    protected bool IsReady => _process!.IsReady;

    protected string Metrics => _process!.Metrics.Render();

    /// <summary>The subject of the certificate in the latest handshake.</summary>
    protected string? Subject { get; private set; }

    public async ValueTask InitializeAsync()
    {
        await Api.ApplyAsync(Manifests.Addon);
        foreach (var (name, port) in backends.Ports) await Api.ApplyAsync(Manifests.Service(name, [port]));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        if (_process is not null) await _process.DisposeAsync();
        if (_client is not null) await _client.DisposeAsync();
        _stop.Dispose();
        Api.Dispose();
        GC.SuppressFinalize(this);
    }

    protected static string HeaderOf(HttpResponseMessage response, string name) =>
        response.Headers.NonValidated.TryGetValues(name, out var values) ? values.ToString() : "";

    /// <summary>Waits until the add-on has applied a change.</summary>
    protected static async Task EventuallyAsync<T>(T expected, Func<Task<T>> actual)
    {
        using var limit = new CancellationTokenSource(Patience);
        T last;
        while (!Equals(expected, last = await actual()) && !limit.IsCancellationRequested) await Task.Delay(20);
        Assert.Equal(expected, last);
    }

    protected async Task DefineGatewayApiAsync()
    {
        await Api.DefineAsync(GatewayApi.Classes);
        await Api.DefineAsync(GatewayApi.Gateways);
        await Api.DefineAsync(GatewayApi.ListenerSets);
        foreach (var routes in GatewayApi.Routes) await Api.DefineAsync(routes);
        await Api.DefineAsync(GatewayApi.Grants);
        await Api.DefineAsync(GatewayApi.BackendTlsPolicies);
        await Api.ApplyAsync(Manifests.GatewayClass);
    }

    /// <summary>Creates the objects, and then starts the add-on, which serves all of them once it is ready.</summary>
    protected async Task StartAsync(params string[] manifests)
    {
        await LaunchAsync(manifests);
        await EventuallyAsync(true, () => Task.FromResult(IsReady));
    }

    /// <summary>The same, without waiting until it is ready.</summary>
    protected async Task LaunchAsync(params string[] manifests)
    {
        foreach (var manifest in manifests) await Api.ApplyAsync(manifest);
        _client = Api.Client("mk-gateway");
        _process = new GatewayProcess(_client, _ => new IPEndPoint(IPAddress.Loopback, 0), AccessLog);
        _running = _process.RunAsync(_stop.Token);
    }

    protected Task EventAsync(string text) =>
        Api.UntilAsync(() => Api.All("events").Any(e => ((string)e["message"]!).Contains(text, StringComparison.Ordinal)), text);

    protected int RealPortOf(int port) => _process!.Servers.AddressOf(port)!.Port;

    protected IPEndPoint? UdpAddressOf(int port) => _process!.Servers.UdpAddressOf(port);

    protected async Task<RawConnection> ConnectAsync()
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(IPAddress.Loopback, RealPortOf(80));
        return new RawConnection(socket);
    }

    protected bool IsOpen(int port) => _process!.Servers.AddressOf(port) is not null;

    protected IEnumerable<T> All<T>(string plural) => Api.All(plural).Select(o => ApiJson.FromDocument<T>(o));

    protected SocketsHttpHandler NewHandler() => new()
    {
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false,
        SslOptions = { RemoteCertificateValidationCallback = (_, certificate, _, _) => (Subject = certificate?.Subject) is not null },
        ConnectCallback = async (context, stop) =>
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            await socket.ConnectAsync(IPAddress.Loopback, RealPortOf(context.DnsEndPoint.Port), stop);
            return new NetworkStream(socket, ownsSocket: true);
        },
    };

    /// <param name="request">A URL, which is sent as it is. A method can precede it, and headers (<c>name=value</c>) can follow.</param>
    protected async Task<HttpResponseMessage> SendAsync(string request, string? body = null)
    {
        var words = (request.StartsWith("http", StringComparison.Ordinal) ? "GET " + request : request).Split(' ');
        var url = new Uri(words[1], new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
        using var message = new HttpRequestMessage(new HttpMethod(words[0]), url);
        if (body is not null) message.Content = new StringContent(body);
        foreach (var header in words[2..].Select(h => h.Split('=', 2))) message.Headers.TryAddWithoutValidation(header[0], header[1]);
        using var client = new HttpClient(NewHandler()) { Timeout = Patience };
        return await client.SendAsync(message);
    }

    /// <summary>The answer of a backend, or else the status and the location.</summary>
    protected async Task<string> AskAsync(string request, string? body = null)
    {
        using var response = await SendAsync(request, body);
        return response.IsSuccessStatusCode ? await response.Content.ReadAsStringAsync()
            : $"{(int)response.StatusCode} {HeaderOf(response, "Location")}".TrimEnd();
    }

    /// <param name="table">Lines of the form <c>request => answer</c>.</param>
    protected async Task AssertAnswersAsync(string table)
    {
        foreach (var line in table.Split('\n'))
        {
            var request = line.Split(" => ")[0];
            Assert.Equal(line, $"{request} => {await AskAsync(request)}");
        }
    }
}
