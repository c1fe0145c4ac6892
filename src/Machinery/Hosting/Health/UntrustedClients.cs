using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.Machinery.Limits;

namespace MiniKube.Machinery.Hosting.Health;

/// <summary>Web servers that clients without credentials can connect to.</summary>
public static class UntrustedClients
{
    /// <summary>Two TLS records. By default, a client that does not read its responses can leave 1 MiB in each connection.</summary>
    public const int ReadAheadBytes = 32 * 1024;

    private static readonly Limit ReadAhead = new("read-ahead-per-connection", ReadAheadBytes, "bytes")
    {
        Rule = "What an API server, a kubelet, an add-on or a health port reads ahead from a connection. Above that, the client "
            + "waits, which is not counted in the metric.",
        InKubernetes = "Go's server reads only when a request is being handled, or within the windows of HTTP/2.",
    };

    /// <summary>Kestrel with support for TLS, and with a small buffer for the input of each connection.</summary>
    public static IWebHostBuilder UseKestrelForUntrustedClients(this IWebHostBuilder host) => host
        .UseKestrelCore()
        .UseKestrelHttpsConfiguration()
        .ConfigureServices(services => services.Configure<SocketTransportOptions>(o => o.MaxReadBufferSize = ReadAhead.Max));

    /// <summary>Lets other work run before each HTTP/1 request. Kestrel handles the requests that have piled up in a connection without a
    /// pause, so a few clients that do not wait for responses would keep all threads, and health checks would time out.</summary>
    public static RequestDelegate TakingTurns(RequestDelegate handler)
    {
        return http => HttpProtocol.IsHttp2(http.Request.Protocol) ? handler(http) : HandleLaterAsync(http);

        async Task HandleLaterAsync(HttpContext http)
        {
            await Task.Yield();
            await handler(http).ConfigureAwait(false);
        }
    }
}
