using System.Text.Json.Nodes;
using Mono.Cecil;

namespace MiniKube.Architecture.Tests;

/// <summary>What the AOT analyzers cannot check about reflection, which would fail in the native executable.</summary>
public sealed class ReflectionTests
{
    [Fact]
    public void Programs_run_without_JSON_by_reflection()
    {
        var programs = AssembliesWhere(module => module.EntryPoint is not null);
        Assert.NotEmpty(programs);
        Assert.All(programs, program =>
        {
            var options = JsonNode.Parse(File.ReadAllText(Path.ChangeExtension(program, "runtimeconfig.json")))!["runtimeOptions"]!;
            Assert.False((bool?)options["configProperties"]!["System.Text.Json.JsonSerializer.IsReflectionEnabledByDefault"]);
        });
    }

    /// <summary>Trimming turns a feature guard off in every program, and partial trimming cuts assemblies that are marked.</summary>
    [Fact]
    public void Trimming_another_program_does_not_remove_the_fallback_on_reflection() => Assert.Empty(AssembliesWhere(module =>
        module.GetTypeReferences().Any(type => type.Name == "FeatureGuardAttribute") || Says(module, "IsTrimmable")));

    /// <summary>The analyzers miss <c>Add&lt;T&gt;</c> in a collection expression. Cast the elements to <see cref="JsonNode"/>.</summary>
    [Fact]
    public void JSON_arrays_get_their_elements_as_nodes() => Assert.Empty(AssembliesWhere(module => module.GetMemberReferences()
        .Any(member => member is MethodReference { DeclaringType.Name: nameof(JsonArray), Name: "Add", HasGenericParameters: true })));

    /// <summary>Leaves out the source generator, which is not in the native executable.</summary>
    private static List<string> AssembliesWhere(Func<ModuleDefinition, bool> matches) =>
    [
        .. Repository.SourceProjects().Where(p => p.Name != "Generator").Select(p => p.File).Where(file =>
        {
            using var module = ModuleDefinition.ReadModule(file);
            return matches(module);
        }),
    ];

    private static bool Says(ModuleDefinition module, string key) => module.Assembly.CustomAttributes.Any(attribute =>
        attribute.AttributeType.Name == "AssemblyMetadataAttribute" && key.Equals(attribute.ConstructorArguments[0].Value));
}
