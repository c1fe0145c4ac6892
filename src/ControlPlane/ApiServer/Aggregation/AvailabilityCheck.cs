using System.Net;

namespace MiniKube.ControlPlane.ApiServer.Aggregation;

/// <summary>Asks an aggregated API server what it offers. It is available if it answers in time.</summary>
internal sealed class AvailabilityCheck(TimeProvider time)
{
    private const int MaxBytes = 4 * 1024 * 1024;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <param name="readsOpenApi">Reads the OpenAPI documents, which are large, even if the resources are the same as before.</param>
    public async Task<AggregatedApi> RunAsync(AggregatedApi api, bool readsOpenApi, CancellationToken cancellationToken)
    {
        string url = $"{api.Server.Url}/apis/{api.Group}/{api.Version}";
        using var patience = new CancellationTokenSource(Patience, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, cancellationToken);
        try
        {
            byte[] answer = await ReadAsync(api, url, either.Token);
            bool isSame = answer.AsSpan().SequenceEqual(api.ResourceList);
            if (readsOpenApi || !isSame || api.OpenApi == AggregatedOpenApi.None)
                api = api with { OpenApi = await AggregatedOpenApi.ReadAsync(api, either.Token) };
            return isSame
                ? api with { Availability = Availability.Passed }
                : api with
                {
                    Availability = Availability.Passed,
                    Resources = ResourceListReader.Read(answer, api.Group, api.Version),
                    ResourceList = answer,
                };
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            // Any exception: what one server sends must not prevent the others from being checked.
            string reason = patience.IsCancellationRequested ? "timed out" : (e.InnerException ?? e).Message;
            return api with
            {
                Availability = Availability.No("FailedDiscoveryCheck", $"failing or missing response from {url}: {reason}"),
            };
        }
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
