using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Grpc.Core;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;

namespace MiniKube.ApiServer.Tests.Storage.Etcd;

public sealed class RevisionReaderTests
{
    /// <summary>Port 1 refuses connections; no other test uses it, so its failures can be told from theirs.</summary>
    private const string Nobody = "127.0.0.1:1";

    [Fact]
    public async Task A_caller_that_gave_up_leaves_no_unobserved_failure()
    {
        var unobserved = new ConcurrentQueue<string>();
        void Note(object? sender, UnobservedTaskExceptionEventArgs e) => unobserved.Enqueue(e.Exception.ToString());
        TaskScheduler.UnobservedTaskException += Note;
        try
        {
            await AskAsync();
            GC.Collect();
            GC.WaitForPendingFinalizers();
        }
        finally
        {
            TaskScheduler.UnobservedTaskException -= Note;
        }

        Assert.DoesNotContain(unobserved, e => e.Contains(Nobody, StringComparison.Ordinal));
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static async Task AskAsync()
    {
        var options = new StoreOptions { Servers = [$"http://{Nobody}"], ReadBudget = TimeSpan.FromMilliseconds(300) };
        using var connection = new StoreConnection(options, TimeProvider.System);
        var revisions = new RevisionReader(new StoreClient(connection, options), () => 0);
        using var request = new CancellationTokenSource();
        await Assert.ThrowsAsync<TimeoutException>(
            () => revisions.CurrentAsync(TimeSpan.FromMilliseconds(1), TimeProvider.System, request.Token));

        // It is asked after the first question has failed.
        await Assert.ThrowsAsync<RpcException>(() => revisions.CurrentAsync(request.Token));
    }
}
