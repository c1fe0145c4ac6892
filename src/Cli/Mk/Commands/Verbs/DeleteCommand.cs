using System.CommandLine;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Choosing;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk delete</c>: deletes objects, and waits until they are gone unless <c>--wait=false</c> is given.</summary>
public sealed class DeleteCommand(TimeProvider time)
{
    private readonly ObjectChoice _choice = new("TYPE NAME..., TYPE/NAME..., or TYPE with -l or --all", ChosenBy.Anything);
    private readonly DeleteOptions _options = new();
    private readonly DryRunOption _dryRun = new();
    private readonly Option<string?> _output = new("--output", "-o") { Description = "name prints only TYPE/NAME", HelpName = "FORMAT" };
    private readonly Option<bool> _force =
        new("--force") { Description = "immediately remove resources from the API and bypass graceful deletion" };
    private readonly Option<bool> _now = new("--now") { Description = "signal pods for immediate shutdown (same as --grace-period=1)" };
    private readonly Option<bool> _wait = new("--wait")
    {
        Description = "wait for resources to be gone before returning",
        DefaultValueFactory = _ => true,
    };
    private readonly Option<bool> _ignoreNotFound =
        new("--ignore-not-found") { Description = "treat \"resource not found\" as a successful result" };

    public static Command Build(TimeProvider time)
    {
        var delete = new DeleteCommand(time);
        var command = new Command("delete",
            "Delete resources by file names, stdin, resources and names, or by resources and label selector")
            {
                delete._force, delete._now, delete._wait, delete._ignoreNotFound, delete._output,
            };
        delete._dryRun.AddTo(command);
        return new Connection().Verb(delete._options.AddTo(delete._choice.AddTo(command)), delete.RunAsync);
    }

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var deletion = await DeletionAsync(arguments);
        var query = _choice.QueryOfSelectorOrAll(arguments) with { ExcludesNames = _choice.HasAll(arguments) };
        var objects = await ChosenObjects.ResolveAsync(session, query, cancellationToken);
        await CheckAsync(arguments, deletion);

        // It is the default with a selector, because an object may disappear after it was listed.
        objects.Failures.IgnoresNotFound = arguments.GetResult(_ignoreNotFound) is { Implicit: false }
            ? arguments.GetValue(_ignoreNotFound)
            : query.TypeMeansAll || query.HasSelector;
        var (count, warns) = (0, session.NamespaceIsNamed && !query.AllNamespaces);
        List<(ObjectAddress Address, string? Uid)> deleted = [];
        var exitCode = await objects.ForEachAsync(ObjectReading.None, async chosen =>
        {
            count++;
            if (warns && !chosen.Address.Type.Namespaced)
                await Console.Error.WriteLineAsync("Warning: deleting cluster-scoped resources, not scoped to the provided namespace",
                    CancellationToken.None);
            warns &= chosen.Address.Type.Namespaced;
            if (!_dryRun.IsClient(arguments))
                deleted.Add((chosen.Address, await DeleteAsync(session, deletion, chosen, cancellationToken)));
            await Console.Out.WriteLineAsync(arguments.GetValue(_output) == "name"
                ? chosen.Address.Display
                : DeleteOptions.Outcome(chosen.Address, deletion.GracePeriod == 0) + _dryRun.Suffix(arguments), CancellationToken.None);
        }, ifNone: null, cancellationToken);
        if (exitCode != 0) return exitCode;
        if (count == 0) await Console.Out.WriteLineAsync("No resources found", CancellationToken.None);
        if (!arguments.GetValue(_wait) || deletion.IsDryRun) return 0;
        using var limit = DurationOption.Limit(_options.Timeout.Read(arguments));
        foreach (var (address, uid) in deleted)
            await Deletion.WaitAsync(new ObjectWatch(session, time), address, uid, limit.Token, cancellationToken);
        return 0;
    }

    private static async Task<string?> DeleteAsync(ApiSession session, Deletion deletion, ChosenObject chosen,
        CancellationToken cancellationToken)
    {
        try
        {
            return await deletion.SendAsync(session, chosen.Address, cancellationToken);
        }
        catch (StatusException e)
        {
            throw Failures.While("deleting", chosen.File, e);
        }
    }

    private async Task<Deletion> DeletionAsync(ParseResult arguments)
    {
        var deletion = await _options.ReadAsync(arguments) with { IsDryRun = _dryRun.IsServer(arguments) };
        var given = arguments.GetValue(_options.GracePeriod) ?? -1;
        if (!arguments.GetValue(_now)) return arguments.GetValue(_force) && given <= 0 ? deletion with { GracePeriod = 0 } : deletion;
        return given == -1
            ? deletion with { GracePeriod = 1 }
            : throw new CommandException("--now and --grace-period cannot be specified together");
    }

    private async Task CheckAsync(ParseResult arguments, Deletion deletion)
    {
        if (arguments.GetValue(_output) is not (null or "" or "name") and var format)
            throw new CommandException($"unexpected -o output mode: {format}. We only support '-o name'");
        _choice.RefuseAllWithSelector(arguments);
        if (!arguments.GetValue(_force)) return;
        if (deletion.GracePeriod > 0) throw new CommandException("--force and --grace-period greater than 0 cannot be specified together");
        await Console.Error.WriteLineAsync(
            "Warning: Immediate deletion does not wait for confirmation that the running resource has been terminated. The resource may continue to run on the cluster indefinitely.");
    }
}
