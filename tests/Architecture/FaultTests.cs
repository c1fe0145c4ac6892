using Mono.Cecil;

namespace MiniKube.Architecture.Tests;

/// <summary>The faults for one client exist only in the testing host.</summary>
public sealed class FaultTests
{
    private const string Host = "mk-testing-host";

    /// <summary>Without a source of its own, a watch sends what the cache has.</summary>
    [Fact]
    public void Only_the_host_stands_between_a_watch_and_its_cache() => Assert.Equal([Host], ProjectsWhere(module =>
        module.GetTypes().Any(type => type.Interfaces.Any(i => i.InterfaceType.Name == "IWatchSource"))));

    [Fact]
    public void Only_the_host_adds_stages_to_the_API_server() => Assert.Equal([Host], ProjectsWhere(module => Operands(module)
        .OfType<MethodReference>().Any(method => method is { Name: "set_Stages", DeclaringType.Name: "Embedding" })));

    [Fact]
    public void Only_the_host_and_its_clients_know_the_route_of_faults() => Assert.Equal(["MiniKube.Testing", "mk"],
        ProjectsWhere(module => Operands(module).OfType<string>().Any(text => text.Contains("/testing/faults", StringComparison.Ordinal)))
            .Where(name => name != Host));

    private static IEnumerable<object> Operands(ModuleDefinition module) => module.GetTypes().SelectMany(type => type.Methods)
        .Where(method => method.HasBody).SelectMany(method => method.Body.Instructions).Select(instruction => instruction.Operand);

    private static List<string> ProjectsWhere(Func<ModuleDefinition, bool> matches) =>
    [
        .. Repository.SourceProjects().Where(project =>
        {
            using var module = ModuleDefinition.ReadModule(project.File);
            return matches(module);
        }).Select(project => project.Assembly).Order(StringComparer.Ordinal),
    ];
}
