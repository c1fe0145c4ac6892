using System.Diagnostics;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Reading;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Manifests;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Testing.Objects;

namespace MiniKube.Cli.Mk.Exploring;

/// <summary>The objects of a file, or of a kustomization.</summary>
internal sealed record ManifestFile(string Name, IReadOnlyList<Manifest> Objects);

/// <summary>Reads the manifests of an install or a scenario. Every mistake is a <see cref="CommandException"/>.</summary>
/// <param name="kubectl">Null if it is not installed.</param>
internal sealed class ManifestReader(string? kubectl)
{
    private static readonly string[] Kustomizations = ["kustomization.yaml", "kustomization.yml", "Kustomization"];

    private bool _hasReadInput;

    /// <summary>Reads what <c>mk apply -f</c> takes. A folder whose kustomization does more than list its files is built.</summary>
    public async Task<IReadOnlyList<ManifestFile>> ReadAsync(string source, CancellationToken cancellationToken)
    {
        if (source.Length == 0) throw new CommandException("the name of a manifest must not be empty");
        if (KustomizationIn(source) is { } file && !OnlyListsFiles(file)) return [await KustomizeAsync(source, cancellationToken)];
        RefuseChart(source);
        // Standard input and downloads cannot be cancelled.
        var files = await Task.Run(() => ManifestSources.Expand([source], recursive: false).Where(IsManifest).Select(Read)
            .Where(found => found.Objects.Count > 0).ToList(), cancellationToken).WaitAsync(cancellationToken);
        return files.Count > 0 ? files : throw new CommandException($"there are no objects in {NameOf(source)}");
    }

    public async Task<ManifestFile> KustomizeAsync(string folder, CancellationToken cancellationToken)
    {
        if (KustomizationIn(folder) is null) RefuseChart(folder);
        if (kubectl is null)
            throw new CommandException($"building {folder} needs kubectl; install it, or pass the output of `kustomize build`");
        var result = await Programs.RunAsync(new ProcessStartInfo(kubectl, ["kustomize", "--", folder]), input: null, cancellationToken);
        if (result.ExitCode != 0) throw new CommandException($"kubectl kustomize {folder} failed:\n{result.Error.TrimEnd()}");
        return Parse(folder, result.Output) is { Objects.Count: > 0 } built ? built
            : throw new CommandException($"there are no objects in {folder}");
    }

    private static void RefuseChart(string source)
    {
        var path = Path.TrimEndingDirectorySeparator(source);
        var chart = Path.GetFileName(path) == "Chart.yaml" ? Path.Combine(".", Path.GetDirectoryName(path) ?? "") : source;
        if (!File.Exists(Path.Combine(chart, "Chart.yaml")) && !source.EndsWith(".tgz", StringComparison.Ordinal)) return;
        throw new CommandException($"{chart} is a Helm chart; render it first, as in "
            + $"`helm template NAME {Installation.Quote(chart)} --include-crds >install.yaml`, and pass that file");
    }

    private static string NameOf(string source) => source == ManifestSources.StandardInput ? Manifests.StandardInput : source;

    private static bool IsManifest(string file) => Path.GetFileNameWithoutExtension(file) is not ("kustomization" or "kustomizeconfig");

    private static string? KustomizationIn(string folder) =>
        Kustomizations.Select(name => Path.Combine(folder, name)).FirstOrDefault(File.Exists);

    private static bool OnlyListsFiles(string kustomization) => Documents(kustomization, ManifestSources.ReadText(kustomization))
        .OfType<JsonObject>().SelectMany(document => document).All(member => member switch
        {
            { Key: "apiVersion" or "kind" } or { Value: null } => true,
            { Key: "resources", Value: JsonArray names } =>
                names.All(name => Path.GetDirectoryName($"{name}") is "" or "." && Path.GetExtension($"{name}") is ".yaml" or ".yml"),
            _ => false,
        });

    private ManifestFile Read(string source)
    {
        if (source == ManifestSources.StandardInput && Interlocked.Exchange(ref _hasReadInput, true))
            throw new CommandException("standard input cannot be used for multiple arguments");
        return Parse(NameOf(source), ManifestSources.ReadText(source));
    }

    private static ManifestFile Parse(string name, string text) => new(name, Documents(name, text).ConvertAll(item =>
        (ManifestObjects.Invalid(item) ?? ManifestObjects.Undecodable(item)) is { } problem
            ? throw new CommandException($"error validating \"{name}\": {problem}")
            : Manifest.Of(name, item!)));

    private static List<JsonNode?> Documents(string name, string text)
    {
        try
        {
            return
            [
                .. ManifestDocuments.Read(text, warning => Console.Error.WriteLine($"Warning: {name}: {warning}"))
                    .SelectMany(ManifestObjects.Flatten),
            ];
        }
        catch (DecodeException e)
        {
            throw new CommandException($"error parsing {name}: {e.Message}");
        }
    }
}
