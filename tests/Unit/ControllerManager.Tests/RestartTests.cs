using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControlPlane.ControllerManager.Composition;
using MiniKube.ControlPlane.ControllerManager.Tuning;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControllerManager.Tests;

public sealed class RestartTests
{
    [Fact]
    public async Task One_of_two_controller_managers_stops_without_leaving_a_watch_and_starts_again()
    {
        using InMemoryApi first = new(), second = new();
        using var responses = new OpenResponses(first);
        await RunAsync(second, async () =>
        {
            await RunAsync(responses, () => DeployAsync(first, "before"));
            Assert.Equal(0, responses.Count);
            await DeployAsync(second, "other");
            await RunAsync(responses, () => DeployAsync(first, "after"));
            Assert.Equal(0, responses.Count);
        });
        Assert.Equal((4, 2), (first.All("pods").Count, second.All("pods").Count));
    }

    /// <summary>The quota starts a watch of its own.</summary>
    private static async Task DeployAsync(InMemoryApi api, string ns)
    {
        await using var client = api.Client("test");
        var (pods, hard) = (api.All("pods").Count, new Dictionary<string, Quantity> { ["count/secrets"] = Quantity.FromValue(1) });
        await client.Resource<ResourceQuota>().CreateAsync(
            new() { Metadata = new() { Namespace = ns, Name = "quota" }, Spec = new() { Hard = hard } }, default);
        var web = Scenario.Deployment(2, "v1") with { Metadata = new() { Namespace = ns, Name = "web" } };
        await client.Resource<Machinery.Api.Types.Apps.Deployment>().CreateAsync(web, default);
        await api.UntilAsync(() => api.All("pods").Count == pods + 2 && api.All("resourcequotas").All(q => q["status"] is not null),
            "the pods and the status of the quota");
    }

    private static async Task RunAsync(HttpMessageHandler server, Func<Task> meanwhile)
    {
        var (logs, time) = (NullLoggerFactory.Instance, TimeProvider.System);
        await using var client = InMemoryApi.Client("informers", server);
        await using var context = new ControllerContext(new InformerFactory(client, logs, time, KeptPods.Reader),
            name => InMemoryApi.Client(name, server), new MetricRegistry(), time, logs);
        using var stop = new CancellationTokenSource();
        var running = context.RunAsync(ControllerTable.For(Composed.Options(protections: true)), stop.Token);
        try
        {
            await meanwhile();
        }
        finally
        {
            await stop.CancelAsync();
            await running;
        }
    }

    /// <summary>Counts the responses to watches that have not been disposed.</summary>
    private sealed class OpenResponses(InMemoryApi api) : DelegatingHandler(api)
    {
        private int _count;

        public int Count => Volatile.Read(ref _count);

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);
            if (response.Content is not StreamContent) return response;
            Interlocked.Increment(ref _count);
            return new Counted(() => Interlocked.Decrement(ref _count)) { Content = response.Content };
        }

        private sealed class Counted(Action closed) : HttpResponseMessage
        {
            private Action? _closed = closed;

            protected override void Dispose(bool disposing)
            {
                Interlocked.Exchange(ref _closed, null)?.Invoke();
                base.Dispose(disposing);
            }
        }
    }
}
