using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Choosing;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk cordon</c> and <c>mk uncordon</c>, and their part of <c>mk drain</c>.</summary>
internal sealed class NodeCommands
{
    private readonly ObjectChoice _choice = new("names of the nodes", ChosenBy.Labels, "NODE");

    public DryRunOption DryRun { get; } = new();

    public static Command Cordon() => Build("cordon", "Mark node as unschedulable", unschedulable: true);

    public static Command Uncordon() => Build("uncordon", "Mark node as schedulable", unschedulable: false);

    public Command AddTo(Command command)
    {
        DryRun.AddTo(command);
        return _choice.AddTo(command);
    }

    /// <summary>Sets spec.unschedulable of the chosen nodes, and prints the outcomes. If one cannot be read, none is changed.</summary>
    /// <returns>The names of the nodes.</returns>
    public async Task<List<string>> MarkAsync(ApiSession session, ParseResult arguments, bool unschedulable,
        CancellationToken cancellationToken)
    {
        var suffix = DryRun.Suffix(arguments);
        var objects = new ChosenObjects(session, ResourceCatalog.BuiltIn(), Query(arguments));
        List<ChosenObject> nodes = [];
        await foreach (var chosen in objects.ReadAsync(ObjectReading.Live, cancellationToken))
        {
            var type = chosen.Address.Type;
            nodes.Add(type.Kind == "Node" ? chosen : throw new CommandException(
                $"expected resource of type node, got \"{type.Group}/{type.Version}, Resource={type.Plural}\""));
        }

        objects.Failures.ThrowFirst();
        foreach (var (address, item, _) in nodes)
        {
            var already = (ApiJson.FromDocument<Node>(item).Spec?.Unschedulable ?? false) == unschedulable;
            if (!already && !DryRun.IsClient(arguments))
            {
                var patch = new JsonObject { ["spec"] = new JsonObject { ["unschedulable"] = unschedulable ? true : null } };
                await session.SendAsync(HttpMethod.Patch, ApiPath.With(address.Path, WriteFlags.UsualManager, DryRun.Query(arguments)),
                    patch, PatchMediaTypes.StrategicMerge, cancellationToken);
            }

            await Console.Out.WriteLineAsync(
                $"{address.Display} {(already ? "already " : "")}{(unschedulable ? "" : "un")}cordoned{suffix}", CancellationToken.None);
        }

        return [.. nodes.Select(node => node.Address.Name)];
    }

    private static Command Build(string verb, string description, bool unschedulable)
    {
        var nodes = new NodeCommands();
        return new Connection().Verb(nodes.AddTo(new Command(verb, description)), async (session, arguments, cancellation) =>
        {
            await nodes.MarkAsync(session, arguments, unschedulable, cancellation);
            return 0;
        });
    }

    private ObjectQuery Query(ParseResult arguments)
    {
        var query = _choice.Query(arguments);
        if (query.Words.Count == 0 && !_choice.HasLabelFlag(arguments))
            throw Words.Mistake(arguments, $"USAGE: {arguments.CommandResult.Command.Name} NODE [flags]");
        if (!query.HasSelector && !(query.HasBlankLabels && query.Words.Count > 0)) return query.OfType("nodes");
        return query.Words.Count == 0
            ? query with { Words = ["nodes"] }
            : throw Words.Mistake(arguments, "cannot specify both a node name and a --selector option");
    }
}
