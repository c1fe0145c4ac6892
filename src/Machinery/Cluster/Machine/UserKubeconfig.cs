using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Machinery.Cluster.Machine;

/// <summary>Keeps a context for the cluster in a user's <c>~/.kube/config</c>, as kind does. A file that cannot be read or written is left
/// alone, with a warning.</summary>
public sealed class UserKubeconfig(SudoUser user, ClusterPaths paths, Progress progress)
{
    private static readonly string Read = ShellScripts.Inline("read-kubeconfig.sh");

    /// <summary>Follows a link, and replaces the file atomically and durably.</summary>
    private static readonly string Write = ShellScripts.Inline("write-kubeconfig.sh");

    private static readonly string Delete = ShellScripts.Inline("delete-kubeconfig.sh");

    private readonly string _file = Path.Combine(user.Home, ".kube", "config");

    /// <summary>The name of a new context. A number is added if it is taken.</summary>
    public string ContextName { get; init; } = "mk";

    /// <summary>Adds the context, or renews its certificate.</summary>
    /// <returns>Its name, and whether it is the current one; null if it could not be added.</returns>
    public async Task<(string Name, bool IsCurrent)?> AddAsync(CancellationToken cancellationToken)
    {
        var admin = Parse(await File.ReadAllTextAsync(paths.AdminKubeconfig, cancellationToken).ConfigureAwait(false));
        (string, bool)? context = null;
        return await ChangeAsync(entry => context = entry.Add(admin), cancellationToken).ConfigureAwait(false) ? context : null;
    }

    /// <summary>Removes the context, and makes the one before it the current one again.</summary>
    public Task RemoveAsync(CancellationToken cancellationToken) => ChangeAsync(entry => entry.Remove(), cancellationToken);

    private async Task<bool> ChangeAsync(Action<KubeconfigEntry> change, CancellationToken cancellationToken)
    {
        try
        {
            if (!Path.IsPathRooted(_file)) throw new ClusterException("the user has no home folder");
            var config = Parse(await RunAsync(Read, null, cancellationToken).ConfigureAwait(false));
            var (before, entry) = (config.DeepClone(), new KubeconfigEntry(config, paths.Root, ContextName));
            change(entry);
            if (AreEqual(before, config)) return true;
            var text = entry.IsEmpty ? null : YamlText.From(Encoding.UTF8.GetBytes(config.ToJsonString()));
            await RunAsync(text is null ? Delete : Write, text, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (e is ClusterException or DecodeException or FormatException or InvalidOperationException or JsonException)
        {
            progress.Line("!", "kubeconfig", $"{_file} was not updated: {e.Message}");
            return false;
        }
    }

    /// <summary>The order of the items does not matter.</summary>
    private static bool AreEqual(JsonNode before, JsonObject after) => after.All(member => member.Value is JsonArray items
        ? before[member.Key] is JsonArray old && old.Count == items.Count && items.All(i => old.Any(o => JsonNode.DeepEquals(i, o)))
        : JsonNode.DeepEquals(member.Value, before[member.Key]));

    /// <summary>The file is written back, so a second document, which readers ignore, would be lost.</summary>
    private static JsonObject Parse(string text) => YamlDocuments.Parse(text) switch
    {
        [] => new JsonObject { ["apiVersion"] = "v1", ["kind"] = "Config" },
        [JsonObject config] => config,
        _ => throw new FormatException("it is not a kubeconfig"),
    };

    private async Task<string> RunAsync(string script, string? input, CancellationToken cancellationToken) =>
        await user.RunAsync(script, _file, input, cancellationToken).ConfigureAwait(false) switch
        {
            { ExitCode: 0 } result => result.Output,
            var result => throw new ClusterException(result.Error.Trim()),
        };
}
