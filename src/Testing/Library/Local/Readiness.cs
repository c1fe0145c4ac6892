using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using System.Security.Authentication;
using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Local;

/// <summary>Checks whether a local program is ready. Unlike Kubernetes, it ignores a probe's delays and thresholds, only connects for a
/// gRPC probe, and skips an exec probe, whose command is in the image.</summary>
internal static class Readiness
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    public static int? PortOf(JsonNode? probe) => (int?)(probe.At("httpGet") ?? probe.At("tcpSocket") ?? probe.At("grpc")).At("port");

    /// <returns>Null if the probe passes, and the ports of the webhooks answer.</returns>
    public static async Task<string?> WhyNotAsync(ISandbox sandbox, PodContainer container, CancellationToken cancellationToken)
    {
        var request = container.ReadinessProbe.At("httpGet");
        if (PortOf(container.ReadinessProbe) is { } probed
            && await CheckAsync(sandbox, probed, request.Text("scheme") == "HTTPS", request, cancellationToken).ConfigureAwait(false)
                is { } failure) return $"its readiness probe on port {probed} fails: {failure}";
        foreach (var port in container.WebhookPorts)
        {
            if (await CheckAsync(sandbox, port, hasTls: true, null, cancellationToken).ConfigureAwait(false) is { } reason)
                return $"its webhook on port {port} does not answer: {reason}";
        }

        return null;
    }

    private static async Task<string?> CheckAsync(ISandbox sandbox, int port, bool hasTls, JsonNode? request,
        CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(MaxWait);
        try
        {
            using var plain = await sandbox.ConnectAsync(port, timeout.Token).ConfigureAwait(false);
            if (plain is null) return "nothing listens there";
            using var secure = hasTls ? new SslStream(plain) : null;
            if (secure is not null) await secure.AuthenticateAsClientAsync(WithoutVerification(), timeout.Token).ConfigureAwait(false);
            return request is null ? null : await GetAsync(secure ?? plain, port, request, timeout.Token).ConfigureAwait(false);
        }
        catch (AuthenticationException) when (request is null)
        {
            return null; // It has answered, perhaps by asking for a certificate. The API server judges the rest.
        }
        catch (Exception e) when (e is IOException or AuthenticationException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return timeout.IsCancellationRequested ? "the request timed out" : e.Message.TrimEnd('.');
        }
    }

    [SuppressMessage("Security", "CA5359", Justification = "Like the kubelet's probes, these do not verify certificates.")]
    private static SslClientAuthenticationOptions WithoutVerification() => new()
    {
        TargetHost = "localhost",
        RemoteCertificateValidationCallback = (_, _, _, _) => true,
        CertificateChainPolicy = new() { DisableCertificateDownloads = true, RevocationMode = default },
    };

    private static async Task<string?> GetAsync(Stream stream, int port, JsonNode request, CancellationToken cancellationToken)
    {
        var path = new Uri($"http://localhost/{request.Text("path").TrimStart('/')}").PathAndQuery;
        var headers = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase)
        {
            ["Host"] = $"127.0.0.1:{port}",
            ["User-Agent"] = "kube-probe/1.37",
            ["Accept"] = "*/*",
            ["Connection"] = "close",
        };
        foreach (var header in request.Elements("httpHeaders")) headers[header.Text("name")] = header.Text("value").ReplaceLineEndings(" ");
        var text = $"GET {path} HTTP/1.1\r\n{string.Concat(headers.Select(header => $"{header.Key}: {header.Value}\r\n"))}\r\n";
        await stream.WriteAsync(Encoding.UTF8.GetBytes(text), cancellationToken).ConfigureAwait(false);
        using var reader = new StreamReader(stream, leaveOpen: true);
        var status = await reader.ReadLineAsync(cancellationToken).ConfigureAwait(false) ?? "";
        return status.Split(' ') is [_, ['2' or '3', _, _], ..] ? null : $"GET {path} returned \"{status}\"";
    }
}
