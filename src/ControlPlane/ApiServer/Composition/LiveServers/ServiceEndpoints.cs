using System.Net;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Composition.LiveServers;

/// <summary>Keeps this server among the endpoints of <c>default/kubernetes</c> while it runs, and removes servers that have stopped. Every
/// server renews its lease and checks the others' every ten seconds, so that a stopped server is removed within 25 seconds.</summary>
public sealed class ServiceEndpoints(ServerAddress self, ServerLeases leases, KubernetesObjects objects, TimeProvider time, ILogger log)
    : IStartupTask
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LeaveTimeout = TimeSpan.FromSeconds(2);
    private bool _entered;

    string IStartupTask.Name => "kubernetes-service-endpoints";

    TimeSpan? IStartupTask.Interval => null;

    private bool IsOnLoopback => IPAddress.TryParse(self.Ip, out IPAddress? ip) && IPAddress.IsLoopback(ip);

    /// <summary>Removes the servers without a lease before this one is ready, so that no proxy learns the addresses in a backup.</summary>
    async Task IStartupTask.RunAsync(CancellationToken cancellationToken)
    {
        if (IsOnLoopback)
        {
            return;
        }

        try
        {
            await objects.ReconcileAsync(await leases.LiveAsync(cancellationToken), cancellationToken);
        }
        catch (StatusException e)
        {
            // A webhook may refuse the write, and can only be removed through a server that is ready.
            ApiLog.HookFailed(log, "the endpoints of the kubernetes service", e.Message);
        }
    }

    /// <param name="ready">Completes when the namespaces exist.</param>
    public async Task RunAsync(Task ready, CancellationToken cancellationToken)
    {
        try
        {
            if (IsOnLoopback)
            {
                // Endpoints with this address are invalid, so its lease would keep the other servers from updating them.
                ApiLog.NotAnEndpoint(log, self.Ip);
                await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
            }
            await ready.WaitAsync(cancellationToken);
            using var timer = new PeriodicTimer(Interval, time);
            do
            {
                await TurnAsync(cancellationToken);
            }
            while (await timer.WaitForNextTickAsync(cancellationToken));
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The server is stopping.
        }
    }

    /// <summary>Removes this server from the endpoints, if the store is available.</summary>
    public async Task LeaveAsync()
    {
        if (!_entered)
            return;
        using var timeout = new CancellationTokenSource(LeaveTimeout + leases.Slowness);
        try
        {
            await leases.RemoveAsync(self, timeout.Token);
            await objects.ReconcileAsync(await leases.LiveAsync(timeout.Token), timeout.Token);
        }
        catch (Exception e) when (e is RpcException or StatusException or OperationCanceledException)
        {
            ApiLog.HookFailed(log, "leaving the endpoints of the kubernetes service", e.Message);
        }
    }

    private async Task TurnAsync(CancellationToken cancellationToken)
    {
        try
        {
            await leases.RenewAsync(self, cancellationToken);
            _entered = true;

            // As in Kubernetes, a server whose own key has expired already does not erase all endpoints.
            IReadOnlyList<ServerAddress> live = await leases.LiveAsync(cancellationToken);
            if (live.Count > 0)
            {
                await objects.ReconcileAsync(live, cancellationToken);
            }
        }
        catch (Exception e) when (e is RpcException or StatusException)
        {
            ApiLog.HookFailed(log, "the endpoints of the kubernetes service", e.Message);
        }
    }
}
