using System.Net;
using System.Security.Cryptography;
using MiniKube.ControlPlane.ApiServer.Resources.ApiRegistration;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Portability;

namespace MiniKube.ControlPlane.ApiServer.Aggregation;

/// <summary>Asks an aggregated API server what it offers. It is available if it answers one of five requests in time.</summary>
internal sealed class AvailabilityCheck(TimeProvider time)
{
    /// <summary>Enough for a metrics adapter with 100,000 metrics.</summary>
    private const int MaxBytes = 16 * 1024 * 1024;

    private const int Attempts = 5;
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Stagger = TimeSpan.FromMilliseconds(750);

    /// <summary>As in Kubernetes.</summary>
    private static readonly TimeSpan OpenApiTimeout = TimeSpan.FromMinutes(1);

    /// <param name="readsOpenApi">Reads the OpenAPI documents, which are large, even if the resources are the same as before.</param>
    public async Task<AggregatedApi> RunAsync(AggregatedApi api, bool readsOpenApi, CancellationToken cancellationToken)
    {
        string url = $"{api.Server.Url}/apis/{api.Group}/{api.Version}";
        using var timeout = new CancellationTokenSource(CheckTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            byte[] answer = await ReadAnyAsync(api, url, Attempts, either.Token);
            byte[] hash = SHA256.HashData(answer);
            bool isSame = hash.AsSpan().SequenceEqual(api.ResourceListHash);
            bool isRetryDue = api.Server.OpenApiDownload is null && api.OpenApi.IsDue(time.GetSteadyNow());
            if (readsOpenApi || !isSame || isRetryDue)
                api.Server.OpenApiDownload = DownloadOpenApiAsync(api, cancellationToken);
            api = await WithOpenApiAsync(api, either.Token);
            return isSame
                ? api with { Availability = Availability.Passed }
                : api with
                {
                    Availability = Availability.Passed,
                    Resources = ResourceListReader.Read(answer, api.Group, api.Version),
                    ResourceListHash = hash,
                };
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            // Any exception: what one server sends must not prevent the others from being checked.
            string reason = timeout.IsCancellationRequested ? "timed out" : ConnectionFailure.CauseOf(e).Message;
            return api with
            {
                Availability = Availability.No("FailedDiscoveryCheck", $"failing or missing response from {url}: {reason}"),
            };
        }
    }

    /// <summary>A download that outlasts this check continues, and a later check takes its result.</summary>
    private static async Task<AggregatedApi> WithOpenApiAsync(AggregatedApi api, CancellationToken cancellationToken)
    {
        Task<AggregatedOpenApi>? download = api.Server.OpenApiDownload;
        if (download is null)
        {
            return api;
        }

        Task waiting = download.WaitAsync(cancellationToken);
        await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!download.IsCompleted)
        {
            return api;
        }

        api.Server.OpenApiDownload = null;
        return api with { OpenApi = await download };
    }

    private async Task<AggregatedOpenApi> DownloadOpenApiAsync(AggregatedApi api, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(OpenApiTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        return await AggregatedOpenApi.ReadAsync(api, time.GetSteadyNow(), either.Token);
    }

    /// <summary>The next request is sent when this one has failed or is slow. The first answer counts.</summary>
    private async Task<byte[]> ReadAnyAsync(AggregatedApi api, string url, int attempts, CancellationToken cancellationToken)
    {
        using var rest = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var slow = Task.Delay(Stagger, time, rest.Token);
        Task<byte[]> first = ReadAsync(api, url, rest.Token);
        await Task.WhenAny(first, slow);
        Task<byte[]>[] requests = first.IsCompletedSuccessfully || attempts == 1
            ? [first]
            : [first, ReadAnyAsync(api, url, attempts - 1, rest.Token)];
        await foreach (Task<byte[]> request in Task.WhenEach(requests))
        {
            if (request.IsCompletedSuccessfully)
                break;
        }
        await rest.CancelAsync();
        await Task.WhenAll((Task[])requests).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await (Array.Find(requests, r => r.IsCompletedSuccessfully) ?? first);
    }

    private static async Task<byte[]> ReadAsync(AggregatedApi api, string url, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, url);
        request.Headers.TryAddWithoutValidation("Accept", "application/json");
        FrontProxyIdentity.Set(request.Headers, FrontProxyIdentity.Aggregator);
        using HttpResponseMessage response = await api.Server.Invoker.SendAsync(request, cancellationToken);
        if (response.StatusCode != HttpStatusCode.OK)
            throw new HttpRequestException($"bad status from {url}: {(int)response.StatusCode}");
        await response.Content.LoadIntoBufferAsync(MaxBytes, cancellationToken);
        return await response.Content.ReadAsByteArrayAsync(cancellationToken);
    }
}
