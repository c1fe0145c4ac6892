using System.Text;
using Mono.Cecil;

namespace MiniKube.Architecture.Tests;

/// <summary>The faults for one client exist only in the testing host.</summary>
public sealed class FaultTests
{
    private const string Host = "mk-testing-host";
    private const string Route = "/testing/faults";

    /// <summary>Without a source of its own, a watch sends what the cache has.</summary>
    [Fact]
    public void Only_the_host_stands_between_a_watch_and_its_cache() => Assert.Equal([Host], ProjectsWhere("IWatchSource"u8.ToArray(),
        module => module.GetTypes().Any(type => type.Interfaces.Any(i => i.InterfaceType.Name == "IWatchSource"))));

    [Fact]
    public void Only_the_host_adds_stages_to_the_API_server() => Assert.Equal([Host], ProjectsWhere("set_Stages"u8.ToArray(),
        module => Operands(module).OfType<MethodReference>()
            .Any(method => method is { Name: "set_Stages", DeclaringType.Name: "Embedding" })));

    [Fact]
    public void Only_the_host_and_its_clients_know_the_route_of_faults() => Assert.Equal(["MiniKube.Testing", "mk"],
        ProjectsWhere(Encoding.Unicode.GetBytes(Route),
                module => Operands(module).OfType<string>().Any(text => text.Contains(Route, StringComparison.Ordinal)))
            .Where(name => name != Host));

    private static IEnumerable<object> Operands(ModuleDefinition module) => module.GetTypes().SelectMany(type => type.Methods)
        .Where(method => method.HasBody).SelectMany(method => method.Body.Instructions).Select(instruction => instruction.Operand);

    /// <summary>Decoding all code takes seconds, so this reads only the assemblies that contain the name or text.</summary>
    private static List<string> ProjectsWhere(byte[] text, Func<ModuleDefinition, bool> matches) =>
    [
        .. Repository.SourceProjects().Where(project =>
        {
            if (File.ReadAllBytes(project.File).AsSpan().IndexOf(text) < 0) return false;
            using var module = ModuleDefinition.ReadModule(project.File);
            return matches(module);
        }).Select(project => project.Assembly).Order(StringComparer.Ordinal),
    ];
}
