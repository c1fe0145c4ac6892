using System.CommandLine;
using System.Globalization;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Cluster.Joining;

namespace MiniKube.Cli.Mk.Commands.Machines;

/// <summary><c>mk token create</c>, <c>list</c> and <c>delete</c>.</summary>
internal static class TokenCommand
{
    private static readonly TimeSpan MaxLifetime = TimeSpan.FromDays(3650);

    public static Command Build(TimeProvider time) =>
        new Command("token", "Manage the tokens with which machines join the cluster") { Create(time), List(time), Delete(time) }
            .Requires(SharedNeeds.Machines);

    private static Command Create(TimeProvider time)
    {
        var controlPlane = new Option<bool>("--control-plane")
        {
            Description = "for a machine of the control plane; whoever has this token can get the cluster's keys",
        };
        var lifetime = new Option<string>("--ttl")
        {
            Description = "for how long it is valid",
            DefaultValueFactory = _ => "24h",
            HelpName = "DURATION",
        };
        var description = new Option<string?>("--description") { Description = "a note that mk token list shows", HelpName = "TEXT" };
        var printsCommand = new Option<bool>("--print-join-command") { Description = "print the whole command, not only the token" };
        var command = new Command("create", "Create a token, and print it") { controlPlane, lifetime, description, printsCommand };
        command.RequiresRoot();
        return WithTokens(command, time, async (result, member, tokens, cancellationToken) =>
        {
            if (ShortDuration.TryParse(result.GetValue(lifetime)!) is not { TotalSeconds: >= 1 } span || span > MaxLifetime)
                throw new CommandException(
                    $"--ttl must be between 1s and 87600h, in the units s, m and h, not \"{result.GetValue(lifetime)}\"");
            var token = await tokens.CreateAsync(result.GetValue(controlPlane), span, result.GetValue(description) ?? "",
                cancellationToken);
            await Console.Out.WriteLineAsync(result.GetValue(printsCommand) ? JoinHints.Command(member, token) : token.Text,
                CancellationToken.None);
            if (!result.GetValue(printsCommand) && !Console.IsOutputRedirected)
                await Console.Error.WriteLineAsync($"\nOn the new machine, run:\n  {JoinHints.Command(member, token)}",
                    CancellationToken.None);
        });
    }

    private static Command List(TimeProvider time) => WithTokens(new Command("list", "List the tokens that are valid"), time,
        async (_, _, tokens, cancellationToken) => await Console.Out.WriteAsync(TextTable.Format(
            ["ID", "JOINS", "TTL", "EXPIRES", "DESCRIPTION"],
            (await tokens.ListAsync(cancellationToken)).Select(token => new[]
            {
                token.Id,
                token.IsForControlPlane ? "control-plane" : "worker",
                token.Expires is null ? "<forever>" : Age.Short(token.Expires - time.GetUtcNow()),
                token.Expires?.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture) ?? "<never>",
                token.Description.ReplaceLineEndings(" "),
            })), CancellationToken.None));

    private static Command Delete(TimeProvider time)
    {
        var names = new Argument<string[]>("TOKEN") { Description = "a token, or its ID", Arity = ArgumentArity.OneOrMore };
        return WithTokens(new Command("delete", "Delete tokens; machines that have joined with them stay") { names }, time,
            async (result, _, tokens, cancellationToken) =>
            {
                foreach (var name in result.GetValue(names)!)
                    await Console.Out.WriteLineAsync($"token {await tokens.DeleteAsync(name, cancellationToken)} deleted",
                        CancellationToken.None);
            });
    }

    private static Command WithTokens(Command command, TimeProvider time,
        Func<ParseResult, Member, JoinTokens, CancellationToken, Task> run)
    {
        var state = StateOption.Create();
        command.Options.Add(state);
        command.SetAction(async (result, cancellationToken) =>
        {
            var member = Member.Open(result, state, time).RequireControlPlane();
            if (!member.Cluster.Process("haproxy").IsRunning) throw new CommandException("this machine is stopped; start it with `mk up`");
            await using var admin = member.Cluster.Connect();
            await run(result, member, new JoinTokens(admin, member.Paths, time), cancellationToken);
        });
        return command;
    }
}
