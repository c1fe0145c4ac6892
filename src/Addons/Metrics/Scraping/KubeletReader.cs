using System.Net;
using System.Text;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Machinery.Limits;
using IPAddress = System.Net.IPAddress;

namespace MiniKube.Addons.Metrics.Scraping;

/// <summary>Reads the metrics of one kubelet, whose certificate must be the node's. The node is not trusted: it can only report its own
/// pods, and no more than a limited text.</summary>
/// <param name="tokenFile">The token for kubelets; empty for the credentials of <paramref name="server"/>.</param>
internal sealed class KubeletReader(KubeClient server, string tokenFile, string node, Uri address, TimeProvider time) : IAsyncDisposable
{
    private const int DefaultPort = 10250;

    private static readonly Limit Response = new("kubelet-metrics-size", 4 * 1024 * 1024, "bytes")
    {
        Rule = "The response of a kubelet to the metrics server. With a longer one, the node and its pods get no new metrics.",
        InKubernetes = "No limit.",
    };

    private readonly KubeClient _kubelet = KubeClient.FromConfig(
        server.Config with
        {
            Server = address,
            TlsServerName = node,
            AdaptConnections = handler => handler.WithLimitedHandshakes(),
            TokenFile = tokenFile.Length > 0 ? tokenFile : server.Config.TokenFile,
        },
        server.Options with { Timeout = TimeSpan.FromSeconds(10) });

    public Uri Address { get; } = address;

    /// <summary>Null if the node has not reported an address yet.</summary>
    public static Uri? AddressOf(Node node)
    {
        if (!IPAddress.TryParse(node.InternalIPs.FirstOrDefault(), out var ip)) return null;
        var port = node.Status?.DaemonEndpoints?.KubeletEndpoint?.Port is > 0 and var p ? p : DefaultPort;
        var kubelet = new IPEndPoint(ip, Math.Min(port, IPEndPoint.MaxPort));
        return Uri.TryCreate($"https://{kubelet}", UriKind.Absolute, out var uri) ? uri : null;
    }

    /// <param name="pods">The pods of the node.</param>
    /// <exception cref="InvalidDataException">The response is too long, or has no metrics of the node.</exception>
    public async Task<NodeSample> ReadAsync(IReadOnlySet<(string Namespace, string Name)> pods, CancellationToken cancellationToken)
    {
        using var response = await _kubelet.Raw.StreamAsync(HttpMethod.Get, "/metrics/resource", null, cancellationToken);
        using var timeout = new CancellationTokenSource(_kubelet.Options.Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        using var text = new MemoryStream();
        var buffer = new byte[64 * 1024];
        for (int read; (read = await response.Body.ReadAsync(buffer, either.Token)) > 0;)
        {
            text.Write(buffer, 0, read);
            if (text.Length > Response.Max) throw new InvalidDataException(Response.Refuse("the response is too long"));
        }

        var sample = MetricsText.Parse(Encoding.UTF8.GetString(text.GetBuffer(), 0, (int)text.Length), time.GetUtcNow())
            ?? throw new InvalidDataException("the response has no metrics of the node");
        return sample.LimitedTo(pods);
    }

    public ValueTask DisposeAsync() => _kubelet.DisposeAsync();
}
