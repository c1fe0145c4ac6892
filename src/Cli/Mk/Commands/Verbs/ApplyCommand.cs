using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Applying;
using MiniKube.Cli.Mk.Traces;
using MiniKube.Machinery.Api.Errors;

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
    private readonly Option<string> _validate =
        new("--validate") { Description = "strict, warn or ignore: what to do about unknown fields", DefaultValueFactory = _ => "strict" };
    private readonly Option<bool> _serverSide = new("--server-side") { Description = "run apply in the server instead of the client" };
    private readonly Option<bool> _forceConflicts =
        new("--force-conflicts") { Description = "server-side apply will force the changes against conflicts" };
    private readonly Option<bool> _force = new("--force") { Description = "delete and recreate objects that cannot be updated" };
    private readonly Option<string?> _labels = new("--selector", "-l") { Description = "apply only the objects with these labels" };
    private readonly Option<bool> _trace =
        new("--trace") { Description = "follow each change through the local cluster, and print its steps as `mk trace` does" };
    private readonly Option<string?> _output = OutputOption.Create();
    private readonly ManifestOptions _manifests = new();

    public static Command Build(TimeProvider time)
    {
        var apply = new ApplyCommand(time);
        var command = new Command("apply", "Apply a configuration to a resource by file name or stdin")
        {
            apply._manager, apply._validate, apply._serverSide, apply._forceConflicts, apply._force, apply._labels, apply._output,
            apply._trace,
        };
        apply._manifests.AddTo(command);
        return new Connection().Verb(command, apply.RunAsync);
    }

    /// <summary>The value of the query parameter <c>fieldValidation</c>.</summary>
    public static string Validation(string? text) => text switch
    {
        "strict" or "true" or null => "Strict",
        "warn" => "Warn",
        "ignore" or "false" => "Ignore",
        _ => throw new CommandException($"invalid - validate option \"{text}\"; must be one of: strict (or true), warn, ignore (or false)"),
    };

    private void CheckOptions(ParseResult arguments)
    {
        if (arguments.GetValue(_forceConflicts) && !arguments.GetValue(_serverSide))
            throw new CommandException("--force-conflicts only works with --server-side");
        if (arguments.GetValue(_serverSide) && _manifests.IsClientDryRun(arguments))
            throw new CommandException("--dry-run=client doesn't work with --server-side (did you mean --dry-run=server instead?)");
        if (arguments.GetValue(_force) && arguments.GetValue(_serverSide))
            throw new CommandException("--force cannot be used with --server-side");
        if (arguments.GetValue(_force) && _manifests.DryRunQuery(arguments).Length > 0)
            throw new CommandException("--dry-run=server cannot be used with --force");
        if (arguments.GetValue(_trace) && _manifests.DryRunSuffix(arguments).Length > 0)
            throw new CommandException("--trace cannot be used with --dry-run, which changes nothing");
        if (arguments.GetValue(_trace) && arguments.GetValue(_output) is not null)
            throw new CommandException("--trace cannot be used with --output; run `mk trace -o json` afterwards");
        OutputOption.RequireKnown(arguments.GetValue(_output));
    }

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        CheckOptions(arguments);
        var traces = arguments.GetValue(_trace) ? new AppliedTraces(session, time) : null;
        var (failures, results, format) = (new Failures(), new List<JsonObject>(), arguments.GetValue(_output));
        var read = _manifests.ReadWithFiles(arguments, failures, Validation(arguments.GetValue(_validate)) != "Ignore");
        var objects = ManifestOptions.Selected(read, arguments.GetValue(_labels)).ToList();
        if (objects.Count == 0)
            return failures.Count > 0 ? await failures.ReportAsync() : throw new CommandException("no objects passed to apply");
        try
        {
            var catalog = await ResourceCatalog.ReadAsync(session, cancellationToken);
            foreach (var manifest in objects)
            {
                var result = await TryApplyAsync(session, catalog, arguments, manifest, failures, traces, cancellationToken);
                if (result is not var (address, applied)) continue;
                if (format == "name") await Console.Out.WriteLineAsync(address.Display);
                else if (!OutputOption.IsTable(format)) results.Add(applied.Object);
                else await Console.Out.WriteLineAsync($"{address.Display} {applied.Outcome}{_manifests.DryRunSuffix(arguments)}");
            }

            if (results.Count > 0)
                await Console.Out.WriteAsync(
                    OutputOption.Format(format!, Document(results), o => catalog.ForKind((string)o["apiVersion"]!, (string)o["kind"]!)));
        }
        finally
        {
            await failures.ReportAsync();
        }

        if (traces is not null) await traces.PrintAsync(cancellationToken);
        return failures.Count == 0 ? 0 : 1;
    }

    private async Task<(ObjectAddress, AppliedObject)?> TryApplyAsync(ApiSession session, ResourceCatalog catalog, ParseResult arguments,
        (string File, JsonObject Object) manifest, Failures failures, AppliedTraces? traces, CancellationToken cancellationToken)
    {
        try
        {
            var metadata = manifest.Object["metadata"];
            if ($"{metadata?["name"]}".Length == 0 && $"{metadata?["generateName"]}" is { Length: > 0 } prefix)
                throw new CommandException($"from {prefix}: cannot use generate name with apply");
            var address = ObjectAddress.Of(manifest.Object, manifest.File, catalog, session);
            traces?.Add(address);
            var applied = await ApplyAsync(session, arguments, manifest, address, cancellationToken);
            if (applied.Outcome != "created" && applied.Object["metadata"]?["deletionTimestamp"] is not null)
                await Console.Error.WriteLineAsync(
                    $"Warning: Detected changes to resource {address.Name} which is currently being deleted.");
            return (address, applied);
        }
        catch (Exception e) when (e is StatusException or CommandException)
        {
            failures.Add(e);
            return null;
        }
    }

    /// <summary>The object, or a List if there are several.</summary>
    private static JsonObject Document(List<JsonObject> results)
    {
        foreach (var result in results) (result["metadata"] as JsonObject)?.Remove("managedFields");
        return results is [var single]
            ? single
            : new JsonObject
            {
                ["apiVersion"] = "v1",
                ["kind"] = "List",
                ["metadata"] = new JsonObject(),
                ["items"] = new JsonArray([.. results]),
            };
    }

    private async Task<AppliedObject> ApplyAsync(ApiSession session, ParseResult arguments, (string File, JsonObject Object) manifest,
        ObjectAddress address, CancellationToken cancellationToken)
    {
        var query = $"fieldValidation={Validation(arguments.GetValue(_validate))}&{_manifests.DryRunQuery(arguments)}".TrimEnd('&');
        if (arguments.GetValue(_serverSide))
            return await new ServerSideApply(session, arguments.GetValue(_manager) ?? ServerSideApply.Manager,
                arguments.GetValue(_forceConflicts), query).ApplyAsync(manifest.Object, address, cancellationToken);
        var clientSide = new ClientSideApply(session, arguments.GetValue(_manager) ?? ClientSideApply.Manager, query)
        {
            SendsNothing = _manifests.IsClientDryRun(arguments),
            Force = arguments.GetValue(_force),
            File = manifest.File,
        };
        return await clientSide.ApplyAsync(manifest.Object, address, cancellationToken);
    }
}
