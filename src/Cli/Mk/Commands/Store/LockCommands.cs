using System.CommandLine;
using System.Diagnostics;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Machinery.Hosting.Files;
using V3electionpb;
using V3lockpb;

namespace MiniKube.Cli.Mk.Commands.Store;

/// <summary><c>mk store lock</c> and <c>mk store elect</c>. The lock or leadership ends with the command, because its lease does.</summary>
internal static class LockCommands
{
    private const long LeaseSeconds = 30;

    public static Command Lock(TimeProvider time)
    {
        var name = new Argument<string>("NAME");
        var program = new Argument<string[]>("COMMAND")
        {
            Description = "command to run while the lock is held",
            Arity = ArgumentArity.OneOrMore,
        };
        return StoreTarget.Bind(new Command("lock", "Acquire a named lock, and release it when the command ends") { name, program },
            (target, arguments, cancellation) => WithLeaseAsync(target, time, cancellation, async (store, lease, ct) =>
            {
                var client = new V3lockpb.Lock.LockClient(store.Calls);
                var held = await client.LockAsync(
                    new LockRequest { Name = ByteString.CopyFromUtf8(arguments.GetValue(name)!), Lease = lease }, cancellationToken: ct);
                var command = arguments.GetValue(program)!;
                using var process = Programs.Start(new ProcessStartInfo(command[0], command[1..]));
                await process.WaitForExitAsync(ct);
                await client.UnlockAsync(new UnlockRequest { Key = held.Key }, cancellationToken: ct);
                return process.ExitCode;
            }));
    }

    public static Command Elect(TimeProvider time)
    {
        var name = new Argument<string>("NAME");
        var value = new Argument<string?>("VALUE")
        {
            Description = "value to propose; without it, the current leader is printed",
            Arity = ArgumentArity.ZeroOrOne,
        };
        return StoreTarget.Bind(new Command("elect", "Participate in a leader election, or print the current leader") { name, value },
            async (target, arguments, cancellation) =>
            {
                var election = ByteString.CopyFromUtf8(arguments.GetValue(name)!);
                if (arguments.GetValue(value) is { } mine)
                    return await WithLeaseAsync(target, time, cancellation,
                        (store, lease, ct) => LeadAsync(store, election, mine, lease, ct));
                using var any = await target.OpenAnyAsync(cancellation);
                var leader = await new Election.ElectionClient(any.Calls).LeaderAsync(new LeaderRequest { Name = election },
                    cancellationToken: cancellation);
                await Console.Out.WriteLineAsync($"{leader.Kv.Value.ToStringUtf8()} leads", CancellationToken.None);
                return 0;
            });
    }

    private static async Task<int> LeadAsync(StoreSession store, ByteString election, string value, long lease,
        CancellationToken cancellation)
    {
        await new Election.ElectionClient(store.Calls).CampaignAsync(
            new CampaignRequest { Name = election, Value = ByteString.CopyFromUtf8(value), Lease = lease },
            cancellationToken: cancellation);
        await Console.Out.WriteLineAsync($"{value} leads", CancellationToken.None);
        await Task.Delay(Timeout.Infinite, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return 0;
    }

    /// <summary>Runs something with a lease, which is renewed until it ends or fails and then revoked.</summary>
    private static async Task<int> WithLeaseAsync(StoreTarget target, TimeProvider time, CancellationToken cancellation,
        Func<StoreSession, long, CancellationToken, Task<int>> act)
    {
        using var store = await target.OpenAnyAsync(cancellation);
        var leases = new Lease.LeaseClient(store.Calls);
        var lease = (await leases.LeaseGrantAsync(new LeaseGrantRequest { TTL = LeaseSeconds }, cancellationToken: cancellation)).ID;
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var keeping = KeepAsync(target, lease, time, ended.Token);
        try
        {
            return await act(store, lease, cancellation);
        }
        finally
        {
            await ended.CancelAsync();
            await keeping.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await leases.LeaseRevokeAsync(new LeaseRevokeRequest { ID = lease }, cancellationToken: CancellationToken.None);
        }
    }

    /// <summary>Renews the lease until cancelled, through any member that responds.</summary>
    private static async Task KeepAsync(StoreTarget target, long lease, TimeProvider time, CancellationToken cancellation)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(LeaseSeconds / 3), time);
        while (await timer.WaitForNextTickAsync(cancellation))
        {
            try
            {
                using var store = await target.OpenAnyAsync(cancellation);
                using var stream = new Lease.LeaseClient(store.Calls).LeaseKeepAlive(cancellationToken: cancellation);
                await stream.RequestStream.SendAsync(new LeaseKeepAliveRequest { ID = lease }, cancellation);
                if (!await stream.ResponseStream.MoveNext(cancellation) || stream.ResponseStream.Current.TTL > 0) continue;
                await Console.Error.WriteLineAsync($"lease {Numbers.Hex((ulong)lease)} expired or revoked.", CancellationToken.None);
                return;
            }
            catch (Exception e) when (e is RpcException or CommandException)
            {
                // The lease outlasts two failed attempts.
            }
        }
    }
}
