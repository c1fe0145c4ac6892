using MiniKube.Machinery.Cluster;
using MiniKube.Testing;
using MiniKube.Testing.Local;
using MiniKube.Testing.Objects;

namespace MiniKube.Cli.Mk.Exploring;

/// <summary>A part of a scenario. It runs in several clusters at once.</summary>
internal interface IScenarioStep
{
    string Description { get; }

    Task RunAsync(TestCluster cluster, CancellationToken cancellationToken);
}

/// <summary>Applies the objects of a file, or deletes them if it is called <c>NAME.delete.yaml</c>.</summary>
/// <param name="Namespace">That of the objects that name none; <c>default</c> if null.</param>
internal sealed record ManifestStep(ManifestFile File, string? Namespace = null) : IScenarioStep
{
    public bool Deletes => Path.GetFileNameWithoutExtension(File.Name).EndsWith(".delete", StringComparison.Ordinal);

    public string Description => $"{(Deletes ? "delete" : "apply")} {File.Name}";

    public Task RunAsync(TestCluster cluster, CancellationToken cancellationToken) => Deletes
        ? cluster.DeleteAllAsync(File.Objects, cancellationToken)
        : ApplyAsync(cluster, cancellationToken);

    /// <summary>Applies the objects in the order of the file, as kubectl does. Unlike kubectl, it registers webhooks last, and tries a
    /// refused object again after the others, because it may need one of them.</summary>
    private async Task ApplyAsync(TestCluster cluster, CancellationToken cancellationToken)
    {
        for (var open = File.Objects.OrderBy(RegistersServer).ToList(); open.Count > 0;)
        {
            List<(Manifest Object, TestClusterException Error)> refused = [];
            foreach (var manifest in open)
            {
                try
                {
                    await cluster.ApplyAllAsync([manifest], Namespace, cancellationToken);
                }
                catch (TestClusterException e)
                {
                    refused.Add((manifest, e));
                }
            }

            if (refused.Count == open.Count) throw refused[0].Error;
            open = refused.ConvertAll(item => item.Object);
        }
    }

    private static bool RegistersServer(Manifest manifest) =>
        manifest.Kind is "APIService" or "MutatingWebhookConfiguration" or "ValidatingWebhookConfiguration";
}

/// <summary>What a user does in each run.</summary>
internal static class Scenario
{
    /// <param name="source">A value of <c>--scenario</c>: manifests, an executable file or a command line.</param>
    /// <exception cref="CommandException">It is none of these.</exception>
    public static async Task<IReadOnlyList<IScenarioStep>> ReadAsync(string source, ManifestReader reader,
        CancellationToken cancellationToken)
    {
        if (IsCommand(source)) return [UserCommand.Of(source, "--scenario")];
        List<ManifestStep> steps = [.. (await reader.ReadAsync(source, cancellationToken)).Select(file => new ManifestStep(file))];
        return steps.Find(step => step.Deletes && step.File.Objects.Any(item => item.Name is "")) is { } nameless
            ? throw new CommandException($"{nameless.File.Name}: an object needs a metadata.name to be deleted")
            : steps;
    }

    /// <summary>The search itself waits after the last step.</summary>
    public static async Task RunAsync(IReadOnlyList<IScenarioStep> steps, TestCluster cluster, CancellationToken cancellationToken)
    {
        foreach (var (index, step) in steps.Index())
        {
            if (index > 0) await cluster.WaitBetweenStepsAsync(cancellationToken);
            await step.RunAsync(cluster, cancellationToken);
        }
    }

    /// <summary>On some file systems every file is executable, so the extension counts first.</summary>
    private static bool IsCommand(string source)
    {
        if (!Path.Exists(source)) return source.Any(char.IsWhiteSpace);
        if (Directory.Exists(source) || Path.GetExtension(source) is ".yaml" or ".yml" or ".json") return false;
        if (ProgramFile.Runnable(source) is not null) return true;
        return Path.GetExtension(source) is ".sh" or ".bash" or ".py"
            ? throw new CommandException($"--scenario: {source} is not executable; run `chmod +x {Installation.Quote(source)}`")
            : false;
    }
}
