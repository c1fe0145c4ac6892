namespace MiniKube.CloudControllerManager.Tests.Controllers.LoadBalancers;

public sealed class KeptFinalizerTests
{
    [Fact]
    public async Task TheRemovalOfAFinalizerIsRepeatedIfAWebhookUndoesIt()
    {
        var api = new InMemoryApi();
        using var webhook = new UndoingWebhook(api);
        await using var world = new CloudWorld(new TestCloud(), api, webhook);
        await world.AddServiceAsync("web");
        await api.UntilAsync(() => world.AddressOf("web") == "web.example", "an address");

        webhook.Undo(3);
        await world.DeleteServiceAsync("web");

        await api.UntilAsync(() => world.Find("services", "web") is null, "the Service gone");
    }

    /// <summary>Answers some writes of the Service with its stored state.</summary>
    private sealed class UndoingWebhook(InMemoryApi api) : DelegatingHandler(api)
    {
        private int _remaining;

        public void Undo(int writes) => Volatile.Write(ref _remaining, writes);

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.Method == HttpMethod.Patch && request.RequestUri!.Segments[^1] == "web"
                && Interlocked.Decrement(ref _remaining) >= 0)
                request.Method = HttpMethod.Get;
            return base.SendAsync(request, cancellationToken);
        }
    }
}
