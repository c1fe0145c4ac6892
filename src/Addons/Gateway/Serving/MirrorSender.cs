using System.Net;
using Microsoft.AspNetCore.Http;
using MiniKube.Addons.Gateway.Routing;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>Sends copies of requests. A slow or broken mirror never affects a client: copies are dropped instead.</summary>
internal sealed class MirrorSender(EndpointTable endpoints, BackendClients clients)
{
    /// <summary>For the bodies of the copies that are on their way. Each copy counts as at least <see cref="MinBytes"/>.</summary>
    private const int MaxPendingBytes = 64 * 1024 * 1024;

    private const int MinBytes = 64 * 1024;

    /// <summary>A copy that comes back to the gateway is not copied again.</summary>
    private const string Mark = "mk-mirror";
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private int _pendingBytes;

    /// <param name="target">The path and query, escaped.</param>
    public void Send(IEnumerable<Mirror> mirrors, HttpRequest request, string target, ReadOnlyMemory<byte> body)
    {
        if (request.Headers.GetCommaSeparatedValues(PassCount.Header).Contains(Mark)) return;

        foreach (var (backend, _) in mirrors.Where(mirror => Random.Shared.NextDouble() < mirror.Share))
        {
            if (endpoints.Of(backend) is not [_, ..] candidates) continue;

            var url = MessageCopier.UrlOf(backend.Scheme + candidates[Random.Shared.Next(candidates.Length)] + target);
            var content = body.IsEmpty ? null : new ReadOnlyMemoryContent(body);
            var copy = RequestCopy.Of(request, HttpMethod.Parse(request.Method), url, content);
            copy.Headers.TryAddWithoutValidation(PassCount.Header, Mark);
            if (BackendForwarder.NeedsHttp2(backend, request))
                (copy.Version, copy.VersionPolicy) = (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact);
            _ = SendAsync(copy, backend, Math.Max(MinBytes, body.Length));
        }
    }

    private async Task SendAsync(HttpRequestMessage copy, Backend backend, int size)
    {
        try
        {
            if (Interlocked.Add(ref _pendingBytes, size) > MaxPendingBytes) return;

            using var limit = new CancellationTokenSource(Timeout);
            using var response = await clients.ForOwnRequests(backend.Verification).SendAsync(copy, limit.Token);
            await response.Content.CopyToAsync(Stream.Null, limit.Token);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException or ObjectDisposedException)
        {
            // Nobody waits for the response.
        }
        finally
        {
            Interlocked.Add(ref _pendingBytes, -size);
            copy.Dispose();
        }
    }
}
