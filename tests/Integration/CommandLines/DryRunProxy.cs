using System.Collections.Concurrent;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace MiniKube.Integration.Tests.CommandLines;

/// <summary>
/// Records the writes of one program, and forwards them as dry runs, so that every line starts from the same state. What a line has
/// deleted is absent for the rest of that line, because some commands wait for that.
/// </summary>
internal sealed partial class DryRunProxy : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly HttpClient _server;
    private readonly ConcurrentDictionary<string, bool> _deleted = [];

    public DryRunProxy(HttpClient server)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.Listen(IPAddress.Loopback, 0);
            kestrel.Limits.MinRequestBodyDataRate = kestrel.Limits.MinResponseDataRate = null;
            kestrel.ResponseHeaderEncodingSelector = _ => Encoding.Latin1;
        });
        (_app, _server) = (builder.Build(), server);
        _app.Run(HandleAsync);
    }

    public string Address => _app.Urls.Single();

    public ConcurrentQueue<Write> Writes { get; } = [];

    public Task StartAsync() => _app.StartAsync();

    public void BeginLine()
    {
        Writes.Clear();
        _deleted.Clear();
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private async Task HandleAsync(HttpContext context)
    {
        HttpRequest request = context.Request;
        string path = request.Path.Value!;
        Write? write = HttpMethods.IsGet(request.Method) ? null : await Write.ReadAsync(request);
        if (write is not null) Writes.Enqueue(write);
        if (_deleted.ContainsKey(path))
        {
            await AnswerAsync(context, 404, NotFound(path));
        }
        else if (write is { Method: "POST", Name: { } name } && _deleted.TryRemove($"{path}/{name}", out _))
        {
            await AnswerAsync(context, 201, write.Document!);
        }
        else
        {
            using HttpRequestMessage message = Forwarded(context, write);
            using HttpResponseMessage response =
                await _server.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, context.RequestAborted);
            if (response.IsSuccessStatusCode && write is { Deletes: true, IsDryRun: false })
                _deleted[write.Method == "DELETE" ? path : path[..path.LastIndexOf('/')]] = true;
            await CopyAsync(response, context);
        }
    }

    private HttpRequestMessage Forwarded(HttpContext context, Write? write)
    {
        HttpRequest request = context.Request;
        string target = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        if (write is { IsQuestion: false, IsDryRun: false }) target += (target.Contains('?') ? "&" : "?") + "dryRun=All";

        // A list or watch of one deleted object selects a name that no object has.
        if (NameSelector().Match(target) is { Success: true } name && _deleted.ContainsKey($"{request.Path}/{name.Value}"))
            target = target.Insert(name.Index, "deleted-");
        var message = new HttpRequestMessage(new HttpMethod(request.Method), _server.BaseAddress + target.TrimStart('/'))
        {
            Content = write?.DryRunContent(),
        };
        foreach (var (header, values) in request.Headers)
        {
            if (header is "Accept" or "User-Agent" or "If-None-Match" || header.StartsWith("Impersonate-", StringComparison.Ordinal))
                message.Headers.TryAddWithoutValidation(header, (IEnumerable<string?>)values);
        }

        return message;
    }

    private static async Task CopyAsync(HttpResponseMessage response, HttpContext context)
    {
        context.Response.StatusCode = (int)response.StatusCode;
        foreach (var (header, values) in response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated))
        {
            if (header != "Transfer-Encoding") context.Response.Headers[header] = values.ToArray();
        }

        await context.Response.Body.FlushAsync(context.RequestAborted);
        await response.Content.CopyToAsync(context.Response.Body, context.RequestAborted);
    }

    private static Task AnswerAsync(HttpContext context, int code, JsonNode body)
    {
        (context.Response.StatusCode, context.Response.ContentType) = (code, "application/json");
        return context.Response.WriteAsync(body.ToJsonString(), context.RequestAborted);
    }

    private static JsonObject NotFound(string path)
    {
        string[] parts = path.Split('/');
        return new JsonObject
        {
            ["kind"] = "Status",
            ["apiVersion"] = "v1",
            ["status"] = "Failure",
            ["message"] = $"{parts[^2]}{(parts[1] == "apis" ? "." + parts[2] : "")} \"{parts[^1]}\" not found",
            ["reason"] = "NotFound",
            ["code"] = 404,
        };
    }

    [GeneratedRegex(@"(?<=fieldSelector=[^&]*metadata\.name(%3D|=))[\w.-]+")]
    private static partial Regex NameSelector();
}
