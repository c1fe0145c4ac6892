using System.CommandLine;
using System.Globalization;
using Etcdserverpb;
using Grpc.Core;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.StoreAccess;

namespace MiniKube.Cli.Mk.Commands.Store;

/// <summary><c>mk store alarms|compact|defrag|move-leader</c>.</summary>
internal static class UpkeepCommands
{
    public static Command Alarms()
    {
        var disarm = new Command("disarm", "Disarm all alarms");
        return new Command("alarms", "List or disarm alarms")
        {
            StoreTarget.Bind(new Command("list", "List all alarms"),
                (target, _, cancellation) => AlarmAsync(target, AlarmRequest.Types.AlarmAction.Get, cancellation)),
            StoreTarget.Bind(disarm, async (target, _, cancellation) =>
            {
                using var store = await target.OpenAnyAsync(cancellation);
                var client = store.Maintenance;
                var raised = (await client.AlarmAsync(new AlarmRequest(), new CallOptions(cancellationToken: cancellation))).Alarms;
                if (raised.Count == 0) await Console.Out.WriteLineAsync("no alarms", CancellationToken.None);
                foreach (var alarm in raised)
                {
                    var request = new AlarmRequest
                    {
                        Action = AlarmRequest.Types.AlarmAction.Deactivate,
                        MemberID = alarm.MemberID,
                        Alarm = alarm.Alarm,
                    };
                    await client.AlarmAsync(request, new CallOptions(cancellationToken: cancellation));
                    await Console.Out.WriteLineAsync($"{Numbers.Hex(alarm.MemberID)} {alarm.Alarm.ToString().ToUpperInvariant()} disarmed",
                        CancellationToken.None);
                }

                return 0;
            }),
        };
    }

    public static Command Compact()
    {
        var revision = new Argument<long?>("REVISION")
        {
            Description = "oldest revision to keep (default the latest)",
            Arity = ArgumentArity.ZeroOrOne,
        };
        return StoreTarget.Bind(new Command("compact", "Compact the event history in the store") { revision },
            async (target, arguments, cancellation) =>
            {
                using var store = await target.OpenAnyAsync(cancellation);
                var options = new CallOptions(cancellationToken: cancellation);
                var to = arguments.GetValue(revision)
                    ?? (await store.Maintenance.StatusAsync(new StatusRequest(), options)).Header.Revision;
                await store.Keys.CompactAsync(new CompactionRequest { Revision = to, Physical = true }, options);
                await Console.Out.WriteLineAsync($"compacted revision {to.ToString(CultureInfo.InvariantCulture)}", CancellationToken.None);
                return 0;
            });
    }

    public static Command Defrag() =>
        StoreTarget.Bind(new Command("defrag", "Defragment the storage of every member"), async (target, _, cancellation) =>
        {
            var failed = false;
            foreach (var member in target.Members)
            {
                var answer = await target.TryAskAsync(member,
                    (channel, options) => new Maintenance.MaintenanceClient(channel).DefragmentAsync(new DefragmentRequest(), options),
                    cancellation);
                failed |= answer is null;
                await Console.Out.WriteLineAsync($"{member.Name} {(answer is null ? "did not respond" : "defragmented")}",
                    CancellationToken.None);
            }

            return failed ? 1 : 0;
        });

    public static Command MoveLeader()
    {
        var to = new Argument<string>("MEMBER") { Description = "name or ID of the member" };
        return StoreTarget.Bind(
            new Command("move-leader", "Transfer leadership to another member") { to }.Requires(SharedNeeds.StoreMembers),
            async (target, arguments, cancellation) =>
            {
                using var any = await target.OpenAnyAsync(cancellation);
                var members =
                    (await new Etcdserverpb.Cluster.ClusterClient(any.Calls).MemberListAsync(new MemberListRequest(),
                        new CallOptions(cancellationToken: cancellation))).Members;
                var wanted = arguments.GetValue(to)!;
                var chosen = members.FirstOrDefault(m => m.Name == wanted || Numbers.Hex(m.ID) == wanted)
                    ?? throw new CommandException(
                        $"member {wanted} not found; the members are {string.Join(", ", members.Select(m => m.Name))}");
                foreach (var member in target.Members)
                {
                    if (await target.StatusAsync(member, cancellation) is not { } status || status.Leader != status.Header.MemberId)
                        continue;
                    using var leader = await target.OpenAsync(member, cancellation);
                    await leader.Maintenance.MoveLeaderAsync(new MoveLeaderRequest { TargetID = chosen.ID },
                        new CallOptions(cancellationToken: cancellation));
                    await Console.Out.WriteLineAsync($"Leadership transferred to {chosen.Name}", CancellationToken.None);
                    return 0;
                }

                throw new CommandException("no leader endpoint found");
            });
    }

    private static async Task<int> AlarmAsync(StoreTarget target, AlarmRequest.Types.AlarmAction action, CancellationToken cancellation)
    {
        using var store = await target.OpenAnyAsync(cancellation);
        var answer = await store.Maintenance.AlarmAsync(new AlarmRequest { Action = action },
            new CallOptions(cancellationToken: cancellation));
        if (answer.Alarms.Count == 0) await Console.Out.WriteLineAsync("no alarms", CancellationToken.None);
        else await Console.Out.WriteAsync(
            TextTable.Format(["MEMBER", "ALARM"],
                answer.Alarms.Select(a => new[] { Numbers.Hex(a.MemberID), a.Alarm.ToString().ToUpperInvariant() })),
            CancellationToken.None);
        return 0;
    }
}
