using System.Text.RegularExpressions;
using Mono.Cecil;

namespace MiniKube.Architecture.Tests;

/// <summary>A component can run several times in one process: it has no mutable static state, and changes no setting of the process.
/// </summary>
public sealed partial class HostedServiceTests
{
    private static readonly string[] NotComponents =
        ["mk", "MiniKube.Machinery.Cluster", "MiniKube.Machinery.Histories", "MiniKube.Machinery.Protos", "MiniKube.Testing"];

    /// <summary>The types whose static state is harmless when components share it, and why.</summary>
    private static readonly Dictionary<string, string> SharedState = new()
    {
        ["BuiltInResources"] = "caches the row of a type",
        ["Codec"] = "caches the codec of a type",
        ["SchemaRegistry"] = "caches the schema of a type",
        ["PatternCache"] = "caches compiled patterns",
        ["SharedValues"] = "interns immutable values",
        ["GatheringConnection"] = "numbers connections for the log",
        ["HandshakeStream"] = "divides the processors, which belong to the process",
        ["HandshakeKeys"] = "remembers the keys that the process deletes when it ends",
        ["SystemAuthorities"] = "remembers whether the process has put off reading them",
        ["SpareThreads"] = "counts the threads that it has added to the pool of the process",
        ["DeferredJson"] = "counts memory, which belongs to the process",
    };

    /// <summary>The files besides <c>Program.cs</c> that affect the whole process, and why they may.</summary>
    private static readonly Dictionary<string, string> ProcessWide = new()
    {
        ["ProcessLifetime.cs"] = "only RunAsProcessAsync adds it",
        ["MemoryTrim.cs"] = "only RunAsProcessAsync adds it",
        ["SpareThreads.cs"] = "adds threads while large requests run, and removes them again",
        ["HandshakeKeys.cs"] = "only the test host's command calls TrackIn",
        ["RehearseCommand.cs"] = "is a command of the test host's Program.cs",
        ["SandboxCommand.cs"] = "is a command of the test host's Program.cs",
        ["ServeCommand.cs"] = "is a command of the test host's Program.cs",
        ["UpCommand.cs"] = "is a command of the test host's Program.cs",
        ["LinkedSettings.cs"] = "only the native executable's Program.cs calls it",
        ["NodeShutdown.cs"] = "listens for the shutdown of the machine, which has only one kubelet",
    };

    [Fact]
    public void Only_the_named_types_have_mutable_static_state() => Assert.Equal(SharedState.Keys.Order(StringComparer.Ordinal),
        Components().SelectMany(p => TypesWithStaticState(p.File)).Distinct().Order(StringComparer.Ordinal));

    [Fact]
    public void Only_programs_and_the_named_files_affect_the_whole_process() => Assert.Equal(ProcessWide.Keys.Order(StringComparer.Ordinal),
        FilesWhere(ProcessWideCall().IsMatch).Where(file => file != "Program.cs").Order(StringComparer.Ordinal));

    [Fact]
    public void Web_servers_leave_signals_to_the_process() => Assert.Empty(FilesWhere(text =>
        text.Contains("WebApplication.Create", StringComparison.Ordinal) && !OwnLifetime().IsMatch(text)));

    private static IEnumerable<(string Folder, string File)> Components() =>
        Repository.SourceProjects().Where(p => !NotComponents.Contains(p.Assembly)).Select(p => (p.Folder, p.File));

    private static IEnumerable<string> FilesWhere(Func<string, bool> matches) => Components()
        .SelectMany(p => Directory.EnumerateFiles(p.Folder, "*.cs", SearchOption.AllDirectories))
        .Where(file => matches(File.ReadAllText(file))).Select(file => Path.GetFileName(file));

    private static List<string> TypesWithStaticState(string assembly)
    {
        using var module = ModuleDefinition.ReadModule(assembly);
        // The compiler keeps delegates in types whose names contain '<'.
        return [.. module.GetTypes().Where(t => !t.FullName.Contains('<', StringComparison.Ordinal) && t.Fields.Any(IsMutableStatic))
            .Select(OutermostName)];
    }

    private static string OutermostName(TypeDefinition type) => type.IsNested ? OutermostName(type.DeclaringType) : type.Name;

    /// <summary>A read-only field counts if its type exists to be changed by several threads. A field of a thread does not count, because
    /// it cannot hold anything across an <c>await</c>.</summary>
    private static bool IsMutableStatic(FieldDefinition field) => field is { IsStatic: true, IsLiteral: false }
        && (!field.IsInitOnly || SharedContainer().IsMatch(field.FieldType.Name))
        && !field.CustomAttributes.Any(a => a.AttributeType.Name == nameof(ThreadStaticAttribute));

    [GeneratedRegex("^(Concurrent|SemaphoreSlim|Keyed(Locks|Concurrency|Rate)|SharedBudget)")]
    private static partial Regex SharedContainer();

    [GeneratedRegex(@"\b(ThreadPool\.Set|GC\.Collect\(|GCSettings\.\w+ =|AppContext\.Set|Environment\.(SetEnvironmentVariable|Exit)\("
        + @"|Directory\.SetCurrentDirectory|PosixSignalRegistration\.Create|\.RunAsProcessAsync\(""mk-)")]
    private static partial Regex ProcessWideCall();

    [GeneratedRegex(@"LeaveSignalsToProcess\(\)|<IHostLifetime,")]
    private static partial Regex OwnLifetime();
}
