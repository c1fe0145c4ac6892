using System.Net.Sockets;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Commands.Simulated;

/// <summary>The context of a simulated cluster in the user's <c>~/.kube/config</c>.</summary>
internal static class SimulatedContext
{
    private const int MaxLockAttempts = 200;
    private static readonly TimeSpan LockInterval = TimeSpan.FromMilliseconds(50);

    /// <returns>Its name, and whether it is the current one; null if it could not be added.</returns>
    public static async Task<(string Name, bool IsCurrent)?> AddAsync(ClusterPaths paths, Progress progress,
        CancellationToken cancellationToken)
    {
        using var _ = await LockAsync(cancellationToken);
        return await (await OpenAsync(paths, progress, cancellationToken)).AddAsync(cancellationToken);
    }

    public static async Task RemoveAsync(ClusterPaths paths, Progress progress, CancellationToken cancellationToken)
    {
        using var _ = await LockAsync(cancellationToken);
        await (await OpenAsync(paths, progress, cancellationToken)).RemoveAsync(cancellationToken);
    }

    private static async Task<UserKubeconfig> OpenAsync(ClusterPaths paths, Progress progress, CancellationToken cancellationToken) =>
        new(await SudoUser.FindAsync(cancellationToken) ?? SudoUser.Self, paths, progress) { ContextName = "mk-simulated" };

    /// <summary>Keeps clusters that start at the same time from overwriting each other's contexts. The lock is an abstract socket, because
    /// that leaves no file. Any user can hold it, so the wait is limited.</summary>
    private static async Task<Socket> LockAsync(CancellationToken cancellationToken)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        for (var attempt = 0; attempt < MaxLockAttempts; attempt++)
        {
            try
            {
                socket.Bind(new UnixDomainSocketEndPoint("\0mk-kubeconfig"));
                break;
            }
            catch (SocketException)
            {
                await Task.Delay(LockInterval, cancellationToken);
            }
        }

        return socket;
    }
}
