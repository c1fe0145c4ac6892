using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Applying;
using MiniKube.Cli.Mk.Resources.Choosing;

namespace MiniKube.Cli.Mk.Commands.Verbs.Diffing;

/// <summary><c>mk diff -f</c>: compares the live objects with what applying their manifests would make of them.</summary>
internal sealed class ManifestDiff
{
    private readonly ObjectChoice _choice = new(description: null, ChosenBy.Files);
    private readonly Option<bool> _serverSide = new("--server-side") { Description = "run apply in the server instead of the client" };
    private readonly Option<bool> _force =
        new("--force-conflicts") { Description = "server-side apply will force the changes against conflicts" };
    private readonly Option<string?> _manager = new("--field-manager")
    {
        Description = "name of the manager used to track field ownership (default that of kubectl)",
        HelpName = "NAME",
    };
    private readonly Option<bool> _showSecrets = new("--show-secrets") { Description = "do not mask the values of Secrets" };
    private readonly Option<bool> _showManaged = new("--show-managed-fields") { Description = "include managedFields in the comparison" };

    /// <returns>The options that were added.</returns>
    public IReadOnlyList<Option> AddTo(Command command)
    {
        var before = command.Options.Count;
        _choice.AddTo(command);
        foreach (var option in (ReadOnlySpan<Option>)[_serverSide, _force, _manager, _showSecrets, _showManaged]) command.Add(option);
        return [.. command.Options.Skip(before)];
    }

    public bool Given(ParseResult arguments) => _choice.Query(arguments).Files.Count > 0;

    /// <returns>The exit code.</returns>
    public async Task<int> RunAsync(ApiSession session, ParseResult arguments, string? selector, CancellationToken cancellationToken)
    {
        var isServerSide = arguments.GetValue(_serverSide);
        if (arguments.GetValue(_force) && !isServerSide) throw new CommandException("--force-conflicts only works with --server-side");
        var manager = arguments.GetValue(_manager) ?? (isServerSide ? ServerSideApply.Manager : ClientSideApply.Manager);
        var preview = new ApplyPreview(session, manager) { IsServerSide = isServerSide, ForcesConflicts = arguments.GetValue(_force) };
        var query = _choice.Query(arguments) with { Labels = selector ?? "" };
        var objects = await ChosenObjects.ResolveAsync(session, query, cancellationToken);
        using var folders = new DiffFolders();
        await foreach (var chosen in objects.ReadAsync(ObjectReading.None, cancellationToken))
        {
            objects.Failures.ThrowFirst();
            var (live, merged) = await preview.OfAsync(chosen, cancellationToken);
            if (live?["metadata"]?["deletionTimestamp"] is not null)
                await Console.Error.WriteLineAsync(
                    $"Warning: Detected changes to resource {chosen.Address.Name} which is currently being deleted.",
                    CancellationToken.None);
            Add(folders, chosen.Address, live, merged, arguments);
        }

        objects.Failures.ThrowFirst();
        return await folders.CompareAsync(cancellationToken) ? 1 : 0;
    }

    private void Add(DiffFolders folders, ObjectAddress address, JsonObject? live, JsonObject merged, ParseResult arguments)
    {
        if (!arguments.GetValue(_showManaged))
            foreach (var item in new[] { live, merged }) (item?["metadata"] as JsonObject)?.Remove("managedFields");
        var isMasked = address.Type is { Group: "", Kind: "Secret" } && !arguments.GetValue(_showSecrets);
        if (isMasked) Mask(live?["data"] as JsonObject ?? [], merged["data"] as JsonObject ?? []);
        var absent = isMasked ? "null\n" : ""; // as kubectl prints it
        folders.Add(FileName(address), live is null ? absent : PrettyJson.Yaml(live), PrettyJson.Yaml(merged));
    }

    /// <summary><c>apps.v1.Deployment.default.web</c>.</summary>
    private static string FileName(ObjectAddress address) => string.Join('.',
        address.Type.ApiVersion.Replace('/', '.'), address.Type.Kind, address.Type.Namespaced ? address.Namespace : "", address.Name);

    /// <summary>Hides the values of a Secret, but not which of them change.</summary>
    private static void Mask(JsonObject before, JsonObject after)
    {
        foreach (var key in before.Concat(after).Select(entry => entry.Key).Distinct().ToList())
        {
            var changes = before.ContainsKey(key) && after.ContainsKey(key) && !JsonNode.DeepEquals(before[key], after[key]);
            if (before.ContainsKey(key)) before[key] = changes ? "*** (before)" : "***";
            if (after.ContainsKey(key)) after[key] = changes ? "*** (after)" : "***";
        }
    }
}
