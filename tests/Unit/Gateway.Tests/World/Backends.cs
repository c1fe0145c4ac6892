using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.WebSockets;
using System.Text;
using Grpc.AspNetCore.Server.Model;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;

namespace MiniKube.Gateway.Tests.World;

/// <summary>Servers on loopback. Each answers with its name, the target and the body of the request, and returns each header of the
/// request as <c>seen-NAME</c>. They echo WebSocket messages, and <c>h2</c>, which only speaks HTTP/2, also gRPC messages.
/// Each request for a path under <c>/fail</c> fails twice.</summary>
public sealed class Backends : IAsyncLifetime
{
    private readonly Dictionary<string, ListenOptions> _listeners = [];
    private readonly WebApplication _app;

    public Backends()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.MaxRequestBodySize = null;
            kestrel.Limits.MaxRequestLineSize = kestrel.Limits.MaxRequestHeadersTotalSize = kestrel.Limits.MaxRequestHeaderCount = 500_000;
            kestrel.Listen(IPAddress.Loopback, 0, listen => (_listeners["tls"] = listen).UseHttps(https =>
            {
                https.ServerCertificate = Certificates.Create("pod", Certificates.Authority, "pod.test");
                https.ClientCertificateMode = ClientCertificateMode.AllowCertificate;
                https.AllowAnyClientCertificate();
            }));
            foreach (var name in (string[])["a", "b", "c", "h2"])
            {
                kestrel.Listen(IPAddress.Loopback, 0,
                    listen => (_listeners[name] = listen).Protocols = name == "h2" ? HttpProtocols.Http2 : HttpProtocols.Http1);
            }
        });
        builder.Services.AddRouting().AddSingleton<IServiceMethodProvider<EchoService>, EchoService>().AddGrpc();
        _app = builder.Build();
        _app.UseWebSockets();
        _app.MapGrpcService<EchoService>();
        _app.Map("/login", Login);
        _app.Map("{**path}", AnswerAsync);
    }

    /// <summary>Returns each message, and ends with the status <c>DataLoss</c> and the trailer <c>count</c>.</summary>
    public static Method<string, string> Echo { get; } = new(MethodType.DuplexStreaming, "test.Echo", "Chat", Text, Text);

    public IReadOnlyDictionary<string, int> Ports => _listeners.ToDictionary(l => l.Key, l => l.Value.IPEndPoint!.Port);

    /// <summary>The answers that have been given.</summary>
    public ConcurrentQueue<string> Answers { get; } = [];

    private static Marshaller<string> Text => Marshallers.Create<string>(Encoding.UTF8.GetBytes, Encoding.UTF8.GetString);

    public async ValueTask InitializeAsync() => await _app.StartAsync();

    public async ValueTask DisposeAsync() => await _app.DisposeAsync();

    /// <summary>A service for <c>auth-url</c>. Its status is the request's header <c>verdict</c>.</summary>
    private static void Login(HttpContext http)
    {
        http.Response.StatusCode = int.Parse(http.Request.Headers["verdict"].FirstOrDefault() ?? "401", CultureInfo.InvariantCulture);
        http.Response.Headers["X-User"] = "ann at " + http.Request.Headers["X-Original-URL"];
        http.Response.Headers.SetCookie = "session=renewed";
    }

    private static async Task EchoAsync(HttpContext http)
    {
        using var socket = await http.WebSockets.AcceptWebSocketAsync();
        var buffer = new byte[100].AsMemory();
        while (await socket.ReceiveAsync(buffer, http.RequestAborted) is { MessageType: not WebSocketMessageType.Close } message)
            await socket.SendAsync(buffer[..message.Count], message.MessageType, message.EndOfMessage, http.RequestAborted);
        await socket.CloseAsync(WebSocketCloseStatus.NormalClosure, "bye", http.RequestAborted);
    }

    private async Task AnswerAsync(HttpContext http)
    {
        if (http.WebSockets.IsWebSocketRequest)
        {
            await EchoAsync(http);
            return;
        }

        if (http.Request.Path == "/hang") await Task.Delay(Timeout.Infinite, http.RequestAborted);
        foreach (var (header, values) in http.Request.Headers) http.Response.Headers["seen-" + header] = values;
        using var reader = new StreamReader(http.Request.Body);
        var (name, body) = (Ports.First(p => p.Value == http.Connection.LocalPort).Key, await reader.ReadToEndAsync());
        var answer = $"{name} {http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget} {body}".TrimEnd();
        if (http.Request.Path.StartsWithSegments("/fail", StringComparison.Ordinal) && Answers.Count(earlier => earlier == answer) < 2)
            http.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        Answers.Enqueue(answer);
        http.Response.Headers["seen-client"] = http.Connection.ClientCertificate?.Subject;
        await http.Response.WriteAsync(answer);
    }

    private sealed class EchoService : IServiceMethodProvider<EchoService>
    {
        public void OnServiceMethodDiscovery(ServiceMethodProviderContext<EchoService> context) =>
            context.AddDuplexStreamingMethod(Echo, [], async (_, requests, responses, call) =>
            {
                var count = 0;
                for (; await requests.MoveNext(call.CancellationToken); count++) await responses.WriteAsync(requests.Current);
                call.ResponseTrailers.Add("count", $"{count}");
                call.Status = new Status(StatusCode.DataLoss, "the end");
            });
    }
}
