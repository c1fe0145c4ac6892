using System.CommandLine;
using System.CommandLine.Help;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Hosting.Features;
using MiniKube.Twins.Tests.Common;

namespace MiniKube.Twins.Tests.Release;

/// <summary><c>./mk compare release</c>.</summary>
internal static partial class ReadReleaseCommand
{
    public static string FactsFile { get; } = Path.Combine(TwinFiles.Folder, "Release/facts.txt");

    public static string GatesFile { get; } = Path.Combine(TwinFiles.Folder, "../../src/Machinery/Hosting/Features/gates.txt");

    public static Task<int> RunAsync(string[] args)
    {
        var folder = new Argument<DirectoryInfo>("SOURCE") { Description = "The folder with the source of Kubernetes." };
        var kubectl = new Argument<FileInfo>("KUBECTL") { Description = "The kubectl of that release." }.AcceptExistingOnly();
        var command = new Command("release", "Writes the facts of a release of Kubernetes, to which the tests hold MiniKube.")
        {
            folder, kubectl, new HelpOption(),
        };
        command.SetAction((flags, _) => CommandInputs.RunAsync(() =>
            WriteAsync(new SourceTree(flags.GetRequiredValue(folder).FullName), flags.GetRequiredValue(kubectl).FullName)));
        return command.Parse(args).InvokeAsync();
    }

    private static async Task<int> WriteAsync(SourceTree source, string kubectl)
    {
        var version = BinaryVersion().Match(source.Text("staging/src/k8s.io/component-base/version/base.go")).Groups[1].Value;
        string[] facts = [$"version {version}", .. Facts(source).Concat(KubectlFacts.Read(kubectl)).Order(StringComparer.Ordinal)];
        var gates = GateSource.Read(source);

        // The comments and our marks stay.
        var table = await File.ReadAllTextAsync(GatesFile);
        var known = GateTable.Parse(table).ToDictionary(gate => gate.Name, StringComparer.Ordinal);
        var marked = gates.Select(gate => known.TryGetValue(gate.Name, out var old) ? gate with { Mark = old.Mark, Gap = old.Gap } : gate);
        var comments = table.Split('\n').Where(line => line.StartsWith('#'));

        await File.WriteAllLinesAsync(GatesFile, comments.Concat(marked.Select(GateTable.FormatRow)));
        await File.WriteAllLinesAsync(FactsFile, facts);
        Console.WriteLine($"Wrote {facts.Length} facts and {gates.Count} feature gates of Kubernetes {version}.");
        Console.WriteLine("To see what MiniKube lacks, run: ./mk test ReleaseFactsTests");
        return 0;
    }

    private static IEnumerable<string> Facts(SourceTree source)
    {
        var versions = source.Json("api/discovery/apis.json")["groups"].Items().SelectMany(group => group["versions"].Items());
        var lists = versions.Select(version => $"apis/{version["groupVersion"]}").Prepend("api/v1")
            .Select(path => source.Json($"api/discovery/{path.Replace("/", "__", StringComparison.Ordinal)}.json"));
        string[] roleFiles = ["cluster-roles", "controller-roles"];
        var roles = roleFiles.SelectMany(file =>
            source.Yaml($"plugin/pkg/auth/authorizer/rbac/bootstrappolicy/testdata/{file}.yaml")["items"].Items());
        return
        [
            .. lists.SelectMany(ApiFacts.Resources),
            .. ApiFacts.Fields(source.Json("api/openapi-spec/swagger.json")),
            .. roles.SelectMany(role => ApiFacts.Grants((string)role["metadata"]!["name"]!, role["rules"].Items())),
        ];
    }

    [GeneratedRegex(@"DefaultKubeBinaryVersion = ""([\d.]+)""")]
    private static partial Regex BinaryVersion();
}
