using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.ControllerManager.Controllers.RootCertificates;
using MiniKube.ControlPlane.ControllerManager.Controllers.ServiceAccounts;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControllerManager.Tests.Controllers;

public sealed class NewNamespaceTests
{
    [Fact]
    public async Task ANamespaceGetsItsAccountAndCertificateWhileTheWritesInOthersHang()
    {
        using var api = new InMemoryApi();
        using var server = new HangingWrites(api);
        await using var client = api.Client("test");
        var informers = new InformerFactory(client, NullLoggerFactory.Instance, TimeProvider.System);
        await using var context = new ControllerContext(informers, name => InMemoryApi.Client(name, server), new MetricRegistry(),
            TimeProvider.System, NullLoggerFactory.Instance);
        using var stop = new CancellationTokenSource();
        var running = context.RunAsync(
            [new("accounts", c => new ServiceAccountController(c)), new("certificates", c => new RootCertificatePublisher(c, "ca"))],
            stop.Token);
        try
        {
            foreach (var name in Enumerable.Range(0, 8).Select(i => $"hangs-{i}").Append("other"))
                await client.Resource<Namespace>().CreateAsync(new() { Metadata = new() { Name = name } }, default);

            await api.UntilAsync(() => IsInOther("serviceaccounts") && IsInOther("configmaps"), "the last namespace is served");
        }
        finally
        {
            server.Recovers.SetResult();
            await stop.CancelAsync();
            await running;
        }

        bool IsInOther(string plural) => api.All(plural).Any(o => (string?)o["metadata"]!["namespace"] == "other");
    }

    private sealed class HangingWrites(InMemoryApi api) : DelegatingHandler(api)
    {
        public TaskCompletionSource Recovers { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.RequestUri!.AbsolutePath.Contains("/hangs-", StringComparison.Ordinal)) await Recovers.Task;
            return await base.SendAsync(request, cancellationToken);
        }
    }
}
