namespace MiniKube.Architecture.Tests;

/// <summary>No controller names a protection or what is there for speed.</summary>
public sealed class ControllerManagerLayerTests() : ProtectionTests("src/ControlPlane/ControllerManager")
{
    /// <summary>The protections that all controllers share reach them only through <c>IControllerPolicy</c>.</summary>
    [Fact]
    public void Only_composition_names_the_shared_protections() => Assert.Equal(
        ["ControllerContext.cs", "ControllerFlags.cs"],
        Repository.SourceFiles()
            .Where(file => IsControllerCode(Repository.Relative(file)) && NamesSharedProtection(File.ReadAllText(file)))
            .Select(Path.GetFileName).Order(StringComparer.Ordinal));

    private static bool IsControllerCode(string file) => !file.Contains("/Protections/", StringComparison.Ordinal)
        && (file.Contains("ControllerManager/Controllers/", StringComparison.Ordinal)
            || file.StartsWith("src/Machinery/Controllers/", StringComparison.Ordinal));

    private static bool NamesSharedProtection(string text) =>
        ((string[])["Controllers.Protections", "Protections.CreationBackoff", "WorkQueues.Orders"])
        .Any(name => text.Contains(name, StringComparison.Ordinal));
}
