namespace MiniKube.Fakes;

/// <summary>Never answers the writes in one namespace.</summary>
public sealed class HangingWebhook(InMemoryApi api, string ns) : DelegatingHandler(api)
{
    private readonly TaskCompletionSource _called = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task Called => _called.Task;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (request.Method != HttpMethod.Get && ApiPath.Parse(request.RequestUri!.AbsolutePath)?.Namespace == ns)
        {
            _called.TrySetResult();
            await Task.Delay(Timeout.Infinite, cancellationToken);
        }

        return await base.SendAsync(request, cancellationToken);
    }
}
