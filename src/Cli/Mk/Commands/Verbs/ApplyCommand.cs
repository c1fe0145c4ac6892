using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Applying;
using MiniKube.Cli.Mk.Resources.Choosing;
using MiniKube.Cli.Mk.Traces;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk apply</c>, as kubectl does it: a three-way merge by default, the server's merge with <c>--server-side</c>.</summary>
public sealed class ApplyCommand(TimeProvider time)
{
    private readonly Option<string?> _manager =
        new("--field-manager")
        {
            Description = "name of the manager used to track field ownership (default that of kubectl)",
            HelpName = "NAME",
        };
    private readonly ValidateOption _validate = new();
    private readonly Option<bool> _serverSide = new("--server-side") { Description = "run apply in the server instead of the client" };
    private readonly Option<bool> _forceConflicts =
        new("--force-conflicts") { Description = "server-side apply will force the changes against conflicts" };
    private readonly Option<bool> _force = new("--force") { Description = "delete and recreate objects that cannot be updated" };
    private readonly Option<bool> _trace =
        new("--trace") { Description = "follow each change through the local cluster, and print its steps as `mk trace` does" };
    private readonly Option<string?> _output = OutputOption.Create();
    private readonly ObjectChoice _choice = new(description: null, ChosenBy.Files | ChosenBy.Labels);
    private readonly DryRunOption _dryRun = new();

    public static Command Build(TimeProvider time)
    {
        var apply = new ApplyCommand(time);
        var command = new Command("apply", "Apply a configuration to a resource by file name or stdin")
        {
            apply._manager, apply._validate.Option, apply._serverSide, apply._forceConflicts, apply._force, apply._output, apply._trace,
        };
        apply._dryRun.AddTo(command);
        return new Connection().Verb(apply._choice.AddTo(command), apply.RunAsync);
    }

    private void CheckOptions(ParseResult arguments)
    {
        if (arguments.GetValue(_forceConflicts) && !arguments.GetValue(_serverSide))
            throw new CommandException("--force-conflicts only works with --server-side");
        if (arguments.GetValue(_serverSide) && _dryRun.IsClient(arguments))
            throw new CommandException("--dry-run=client doesn't work with --server-side (did you mean --dry-run=server instead?)");
        if (arguments.GetValue(_force) && arguments.GetValue(_serverSide))
            throw new CommandException("--force cannot be used with --server-side");
        if (arguments.GetValue(_force) && _dryRun.IsServer(arguments))
            throw new CommandException("--dry-run=server cannot be used with --force");
        if (arguments.GetValue(_trace) && _dryRun.Suffix(arguments).Length > 0)
            throw new CommandException("--trace cannot be used with --dry-run, which changes nothing");
        if (arguments.GetValue(_trace) && arguments.GetValue(_output) is not null)
            throw new CommandException("--trace cannot be used with --output; run `mk trace -o json` afterwards");
        OutputOption.RequireKnown(arguments.GetValue(_output));
    }

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var query = _choice.QueryOfFiles(arguments, _validate.IsOn(arguments));
        CheckOptions(arguments);
        var traces = arguments.GetValue(_trace) ? new AppliedTraces(session, arguments.Kinds, time) : null;
        var (results, format) = (new List<JsonObject>(), arguments.GetValue(_output));
        var objects = await ChosenObjects.ResolveAsync(session, query, cancellationToken);
        var found = await objects.ReadAsync(ObjectReading.None, cancellationToken).ToListAsync(cancellationToken);
        if (found.Count == 0 && objects.Failures.Count == 0) throw new CommandException("no objects passed to apply");
        try
        {
            foreach (var chosen in found)
            {
                await objects.Failures.TryAsync(async () =>
                {
                    var applied = await ApplyAsync(session, arguments, chosen, traces, cancellationToken);
                    if (format == "name") await Console.Out.WriteLineAsync(chosen.Address.Display, CancellationToken.None);
                    else if (!OutputOption.IsTable(format)) results.Add(OutputOption.WithoutManagedFields(format, applied.Object));
                    else await Console.Out.WriteLineAsync($"{chosen.Address.Display} {applied.Outcome}{_dryRun.Suffix(arguments)}",
                        CancellationToken.None);
                });
            }

            if (results.Count > 0 && objects.Failures.Count == 0)
                await Console.Out.WriteAsync(
                    OutputOption.Format(format!, results is [var one] ? one : ObjectLists.Of(results), objects.Catalog.Of),
                    CancellationToken.None);
        }
        finally
        {
            await objects.Failures.ReportAsync();
        }

        if (traces is not null) await traces.PrintAsync(cancellationToken);
        return objects.Failures.Count == 0 ? 0 : 1;
    }

    private async Task<AppliedObject> ApplyAsync(ApiSession session, ParseResult arguments, ChosenObject chosen, AppliedTraces? traces,
        CancellationToken cancellationToken)
    {
        var (address, manifest, file) = chosen;
        if (address.Name.Length == 0)
        {
            throw new CommandException($"{manifest["metadata"]?["generateName"]}" is { Length: > 0 } prefix
                ? $"from {prefix}: cannot use generate name with apply"
                : $"error when retrieving current configuration of: {address.Type.Kind} from \"{file}\": resource name may not be empty");
        }

        traces?.Add(address);
        var query = $"{_validate.Query(arguments)}&{_dryRun.Query(arguments)}".TrimEnd('&');
        var manager = arguments.GetValue(_manager);
        var applied = arguments.GetValue(_serverSide)
            ? await new ServerSideApply(session, manager ?? ServerSideApply.Manager, arguments.GetValue(_forceConflicts), query)
                .ApplyAsync(manifest, address, cancellationToken)
            : await new ClientSideApply(session, manager is "" ? "kubectl" : manager ?? ClientSideApply.Manager, query)
            {
                SendsNothing = _dryRun.IsClient(arguments),
                Force = arguments.GetValue(_force),
                File = file,
            }.ApplyAsync(manifest, address, cancellationToken);
        if (applied.Outcome != "created" && applied.Object["metadata"]?["deletionTimestamp"] is not null)
            await Console.Error.WriteLineAsync($"Warning: Detected changes to resource {address.Name} which is currently being deleted.",
                CancellationToken.None);
        return applied;
    }
}
