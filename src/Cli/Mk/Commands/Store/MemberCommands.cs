using System.CommandLine;
using Etcdserverpb;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.StoreAccess;

namespace MiniKube.Cli.Mk.Commands.Store;

/// <summary><c>mk store members [add|remove|promote|update]</c>.</summary>
internal static class MemberCommands
{
    public static Command Build()
    {
        var command = StoreTarget.Bind(new Command("members", "List, add, remove, promote or update members"),
            async (target, _, cancellation) =>
            {
                using var store = await target.OpenAnyAsync(cancellation);
                await PrintAsync(
                    (await Client(store).MemberListAsync(new MemberListRequest { Linearizable = true },
                        cancellationToken: cancellation)).Members);
                return 0;
            });
        command.Subcommands.Add(Add());
        command.Subcommands.Add(OnMember("remove", "Remove a member from the cluster", [], (c, id, _, ct) => RemoveAsync(c, id, ct)));
        command.Subcommands.Add(
            OnMember("promote", "Promote a non-voting member in the cluster", [], (c, id, _, ct) => PromoteAsync(c, id, ct)));
        var urls = Urls();
        command.Subcommands.Add(
            OnMember("update", "Update the peer URLs of a member", [urls],
                (c, id, arguments, ct) => UpdateAsync(c, id, arguments.GetValue(urls)!, ct)));
        foreach (var change in command.Subcommands) change.Requires(SharedNeeds.StoreMembers);
        return command;
    }

    private static Command Add()
    {
        var urls = Urls();
        var learner = new Option<bool>("--learner") { Description = "add it as a non-voting member" };
        return StoreTarget.Bind(
            new Command("add", "Add a member to the cluster; then start it with --initial-cluster-state=existing") { urls, learner },
            async (target, arguments, cancellation) =>
            {
                using var store = await target.OpenAnyAsync(cancellation);
                var request = new MemberAddRequest { IsLearner = arguments.GetValue(learner) };
                request.PeerURLs.AddRange(arguments.GetValue(urls)!.Split(','));
                var answer = await Client(store).MemberAddAsync(request, cancellationToken: cancellation);
                await Console.Out.WriteLineAsync(
                    $"Member {Numbers.Hex(answer.Member.ID)} added{(answer.Member.IsLearner ? " as learner" : "")} to cluster {Numbers.Hex(answer.Header.ClusterId)}",
                    CancellationToken.None);
                await PrintAsync(answer.Members);
                return 0;
            });
    }

    private static Argument<string> Urls() => new("PEERURLS") { Description = "comma separated peer URLs of the member" };

    private static Command OnMember(string name, string words, Argument[] more,
        Func<Etcdserverpb.Cluster.ClusterClient, ulong, ParseResult, CancellationToken, Task<IEnumerable<Member>>> change)
    {
        var member = new Argument<string>("MEMBER") { Description = "name or ID of the member" };
        var command = new Command(name, words) { member };
        foreach (var argument in more) command.Arguments.Add(argument);
        return StoreTarget.Bind(command, async (target, arguments, cancellation) =>
        {
            using var store = await target.OpenAnyAsync(cancellation);
            var client = Client(store);
            var members =
                (await client.MemberListAsync(new MemberListRequest { Linearizable = true }, cancellationToken: cancellation)).Members;
            var wanted = arguments.GetValue(member)!;
            var chosen = members.FirstOrDefault(m => m.Name == wanted || Numbers.Hex(m.ID) == wanted)
                ?? throw new CommandException(
                    $"member {wanted} not found; the members are {string.Join(", ", members.Select(m => m.Name.Length > 0 ? m.Name : Numbers.Hex(m.ID)))}");
            await PrintAsync(await change(client, chosen.ID, arguments, cancellation));
            return 0;
        });
    }

    private static async Task<IEnumerable<Member>> RemoveAsync(Etcdserverpb.Cluster.ClusterClient client, ulong id,
        CancellationToken cancellation) =>
            (await client.MemberRemoveAsync(new MemberRemoveRequest { ID = id }, cancellationToken: cancellation)).Members;

    private static async Task<IEnumerable<Member>> PromoteAsync(Etcdserverpb.Cluster.ClusterClient client, ulong id,
        CancellationToken cancellation) =>
            (await client.MemberPromoteAsync(new MemberPromoteRequest { ID = id }, cancellationToken: cancellation)).Members;

    private static async Task<IEnumerable<Member>> UpdateAsync(Etcdserverpb.Cluster.ClusterClient client, ulong id, string urls,
        CancellationToken cancellation)
    {
        var request = new MemberUpdateRequest { ID = id };
        request.PeerURLs.AddRange(urls.Split(','));
        return (await client.MemberUpdateAsync(request, cancellationToken: cancellation)).Members;
    }

    private static Etcdserverpb.Cluster.ClusterClient Client(StoreSession store) => new(store.Calls);

    private static Task PrintAsync(IEnumerable<Member> members) => Console.Out.WriteAsync(TextTable.Format(
        ["ID", "NAME", "PEERS", "CLIENTS", "LEARNER"],
        members.Select(
            m => new[]
            {
                Numbers.Hex(m.ID), m.Name.Length > 0 ? m.Name : "(not started)", string.Join(',', m.PeerURLs),
                string.Join(',', m.ClientURLs), m.IsLearner ? "true" : "false",
            })));
}
