using System.Net.Sockets;
using System.Text;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Machinery.Portability;

namespace MiniKube.Machinery.Cluster.Processes;

/// <summary>Asks a process whether it is healthy. The response is not trusted, because it may come from a node.</summary>
internal static class HealthProbe
{
    private const string UnixScheme = "unix://";
    private const int MaxResponse = 4 * 1024 * 1024;

    /// <summary>Certificates are not checked: no secret is sent, and all addresses are this machine's.</summary>
    public static HttpClient CreateClient(TimeSpan timeout) => new(new SocketsHttpHandler
    {
        UseProxy = false,
        AllowAutoRedirect = false,
        ConnectTimeout = timeout,
        ConnectCallback = HttpConnections.ConnectAsync,
        SslOptions = ClientTls.Unverified(),
    })
    {
        Timeout = timeout,
        MaxResponseContentBufferSize = MaxResponse,
    };

    /// <summary>Null if it is healthy, else the reason why not.</summary>
    public static async Task<string?> CheckAsync(ProcessSpec process, HttpClient http, CancellationToken cancellationToken)
    {
        if (process.HealthUrl is null)
            return process.Address.StartsWith(UnixScheme, StringComparison.Ordinal)
                ? await ConnectAsync(process.Address[UnixScheme.Length..], cancellationToken).ConfigureAwait(false)
                : null;
        try
        {
            using var response = await http.GetAsync(new Uri(process.HealthUrl), cancellationToken).ConfigureAwait(false);
            if (response.IsSuccessStatusCode) return null;
            var body = Encoding.UTF8.GetString(await response.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false));
            return $"health check failed with status {(int)response.StatusCode}: {FirstFailure(LongText.Shorten(body))}";
        }
        catch (HttpRequestException e)
        {
            return "no response: " + ConnectionFailure.CauseOf(e).Message;
        }
        catch (TaskCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return $"no response within {http.Timeout.TotalSeconds:0}s";
        }
    }

    /// <summary>The line of the first failed check in the verbose form of Kubernetes, else the first line of the reason in etcd's
    /// form or of the body.</summary>
    private static string FirstFailure(string body)
    {
        if (body.Split('"') is ["{", "health", ":", "false", ",", "reason", ":", var reason, "}"]) body = reason;
        var lines = body.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return lines.FirstOrDefault(l => l.StartsWith("[-]", StringComparison.Ordinal)) ?? lines.FirstOrDefault() ?? "";
    }

    private static async Task<string?> ConnectAsync(string socket, CancellationToken cancellationToken)
    {
        using var client = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await client.ConnectAsync(new UnixDomainSocketEndPoint(socket), cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AccessDenied && !Environment.IsPrivilegedProcess)
        {
            // Only root may connect. Others know that the process runs.
            return null;
        }
        catch (SocketException e)
        {
            return $"cannot connect to {socket}: {e.Message}";
        }
    }
}
