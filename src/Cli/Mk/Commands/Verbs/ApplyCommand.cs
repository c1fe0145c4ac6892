using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Applying;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk apply</c>, as kubectl does it: a three-way merge by default, the server's merge with <c>--server-side</c>.</summary>
public sealed class ApplyCommand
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
    private readonly Option<string?> _output = OutputOption.Create();
    private readonly ManifestOptions _manifests = new();

    public static Command Build()
    {
        var apply = new ApplyCommand();
        var command = new Command("apply", "Apply a configuration to a resource by file name or stdin")
        {
            apply._manager, apply._validate, apply._serverSide, apply._forceConflicts, apply._force, apply._output,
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

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        if (arguments.GetValue(_forceConflicts) && !arguments.GetValue(_serverSide))
            throw new CommandException("--force-conflicts only works with --server-side");
        if (arguments.GetValue(_serverSide) && _manifests.IsClientDryRun(arguments))
            throw new CommandException("--dry-run=client doesn't work with --server-side (did you mean --dry-run=server instead?)");
        if (arguments.GetValue(_force) && arguments.GetValue(_serverSide))
            throw new CommandException("--force cannot be used with --server-side");
        if (arguments.GetValue(_force) && _manifests.DryRunQuery(arguments).Length > 0)
            throw new CommandException("--dry-run=server cannot be used with --force");
        OutputOption.RequireKnown(arguments.GetValue(_output));
        var objects = _manifests.ReadWithFiles(arguments);
        if (objects.Count == 0) throw new CommandException("no objects passed to apply");
        var catalog = await ResourceCatalog.ReadAsync(session, cancellationToken);
        var (failures, results) = (0, new List<JsonObject>());
        foreach (var (file, item) in objects)
        {
            try
            {
                var address = ObjectAddress.Of(item, file, catalog, session);
                var applied = await ApplyAsync(session, arguments, item, address, cancellationToken);
                if (arguments.GetValue(_output) == "name") await Console.Out.WriteLineAsync(address.Display);
                else if (!OutputOption.IsTable(arguments.GetValue(_output))) results.Add(applied.Object);
                else await Console.Out.WriteLineAsync($"{address.Display} {applied.Outcome}{_manifests.DryRunSuffix(arguments)}");
            }
            catch (Exception e) when (e is StatusException or CommandException)
            {
                failures++;
                await Console.Error.WriteLineAsync(e is StatusException status ? Text(status, file) : "error: " + e.Message);
            }
        }

        if (results.Count > 0)
            await Console.Out.WriteAsync(
                OutputOption.Format(arguments.GetValue(_output)!, Document(results),
                    o => catalog.ForKind((string)o["apiVersion"]!, (string)o["kind"]!)));
        return failures == 0 ? 0 : 1;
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

    private static string Text(StatusException e, string file) =>
        e.Status.Reason == "Invalid" ? ErrorText.Of(e) : ErrorText.Of(e, $"error when applying \"{file}\": ");

    private async Task<AppliedObject> ApplyAsync(ApiSession session, ParseResult arguments, JsonObject item, ObjectAddress address,
        CancellationToken cancellationToken)
    {
        var query = $"fieldValidation={Validation(arguments.GetValue(_validate))}&{_manifests.DryRunQuery(arguments)}".TrimEnd('&');
        if (arguments.GetValue(_serverSide))
            return await new ServerSideApply(session, arguments.GetValue(_manager) ?? ServerSideApply.Manager,
                arguments.GetValue(_forceConflicts), query).ApplyAsync(item, address, cancellationToken);
        var clientSide = new ClientSideApply(session, arguments.GetValue(_manager) ?? ClientSideApply.Manager, query)
        {
            SendsNothing = _manifests.IsClientDryRun(arguments),
            Force = arguments.GetValue(_force),
        };
        return await clientSide.ApplyAsync(item, address, cancellationToken);
    }
}
