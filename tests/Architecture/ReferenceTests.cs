using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace MiniKube.Architecture.Tests;

/// <summary>Holds the reference table: which project may know which. The arrow that breaks it is in the failure's words.</summary>
public sealed class ReferenceTests
{
    private const string Prefix = "MiniKube.Machinery.";

    /// <summary>Whoever may know <c>Limits</c> may know these too.</summary>
    private const string Portability = Prefix + "Portability", Tracing = Prefix + "Tracing";

    /// <summary>Every project may know it, except the two that know nothing but the base library.</summary>
    private const string Formats = Prefix + "Formats";

    private static readonly Dictionary<string, string[]> Allowed = new()
    {
        ["MiniKube.Machinery.Raft"] = [],
        [Formats] = [],
        ["MiniKube.Machinery.Api"] = [],
        ["MiniKube.Machinery.Grpc"] = [],
        ["MiniKube.Machinery.Histories"] = [],
        ["MiniKube.Machinery.Limits"] = [],
        [Portability] = [],
        [Tracing] = [],
        ["MiniKube.Machinery.Hosting"] = ["Limits"],
        ["MiniKube.Machinery.Protos"] = [],
        ["MiniKube.Machinery.Client"] = ["Api", "Limits"],
        ["MiniKube.Machinery.Cluster"] = ["Client", "Api", "Hosting", "Limits"],
        ["MiniKube.Machinery.Controllers"] = ["Client", "Api", "Hosting", "Limits"],
        ["mk-store"] = ["Raft", "Protos", "Grpc", "Hosting", "Limits"],
        ["mk-apiserver"] = ["Api", "Protos", "Grpc", "Hosting", "Limits"],
        ["mk-scheduler"] = ["Client", "Api", "Hosting", "Limits"],
        ["mk-controller-manager"] = ["Controllers", "Client", "Api", "Hosting", "Limits"],
        ["mk-cloud-controller-manager"] = ["Controllers", "Client", "Api", "Protos", "Grpc", "Hosting", "Limits"],
        ["mk-local-provisioner"] = ["Client", "Api", "Hosting", "Limits"],
        ["mk-proxy"] = ["Client", "Api", "Hosting", "Limits"],
        ["mk-agent"] = ["Cluster", "Client", "Api", "Hosting", "Limits"],
        ["mk-dns"] = ["Client", "Api", "Hosting", "Limits"],
        ["mk-metrics"] = ["Client", "Api", "Hosting", "Limits"],
        ["mk-gateway"] = ["Controllers", "Client", "Api", "Hosting", "Limits"],
        ["mk-console"] = ["Client", "Api", "Hosting", "Limits"],
        ["mk-kubelet"] = ["Client", "Api", "Protos", "Grpc", "Hosting", "Limits"],
        ["mk-simulator"] = ["Controllers", "Client", "Api", "Hosting", "Limits"],
        ["mk-testing-host"] =
        [
            "mk-store", "mk-apiserver", "mk-scheduler", "mk-controller-manager", "mk-simulator", "mk-cloud-controller-manager",
            "mk-kubelet", "MiniKube.Testing", "Cluster", "Controllers", "Client", "Api", "Protos", "Hosting", "Limits",
        ],
        ["MiniKube.Testing"] = [],
        ["MiniKube.Generator"] = [],
        ["mk-native"] = Programs(),
        ["mk"] = ["MiniKube.Testing", "Cluster", "Client", "Api", "Histories", "Protos", "Grpc", "Hosting", "Limits"],
    };

    public static TheoryData<string, string> Assemblies()
    {
        var data = new TheoryData<string, string>();
        foreach (var project in Repository.SourceProjects()) data.Add(project.Assembly, project.File);
        return data;
    }

    [Theory]
    [MemberData(nameof(Assemblies))]
    public void References_only_what_the_table_allows(string assembly, string file)
    {
        Assert.True(Allowed.TryGetValue(assembly, out var allowed), $"{assembly} is not in the table");
        var offending = References(file)
            .Where(r => Allowed.ContainsKey(r) && !allowed!.Contains(r.Replace(Prefix, "", StringComparison.Ordinal)))
            .Where(r => r is not (Portability or Tracing) || !allowed!.Contains("Limits"))
            .Where(r => r != Formats || assembly is "MiniKube.Testing" or Prefix + "Raft")
            .Select(r => $"{assembly} -> {r}");
        Assert.Empty(offending);
    }

    [Fact]
    public void Raft_knows_nothing_but_the_base_library()
    {
        var raft = Repository.SourceProjects().Single(p => p.Assembly == "MiniKube.Machinery.Raft");
        string[] allowed =
        [
            "System.Collections", "System.Collections.Immutable", "System.Linq", "System.Memory", "System.Runtime",
            "System.Runtime.InteropServices",
        ];
        Assert.Empty(References(raft.File).Except(allowed, StringComparer.Ordinal));
    }

    [Fact]
    public void The_native_executable_has_every_program() =>
        Assert.Empty(Programs().Except(References(Repository.SourceProjects().Single(p => p.Assembly == "mk-native").File)));

    private static string[] Programs() => [.. Repository.SourceProjects()
        .Where(p => File.Exists(Path.ChangeExtension(p.File, "runtimeconfig.json"))).Select(p => p.Assembly)];

    private static List<string> References(string file)
    {
        using var reader = new PEReader(File.OpenRead(file));
        var metadata = reader.GetMetadataReader();
        return [.. metadata.AssemblyReferences.Select(h => metadata.GetString(metadata.GetAssemblyReference(h).Name))];
    }
}
