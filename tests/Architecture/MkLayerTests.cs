namespace MiniKube.Architecture.Tests;

/// <summary>Lists where <c>mk</c> checks a limit.</summary>
public sealed class MkLayerTests() : ProtectionTests("src/Cli/Mk")
{
    protected override IReadOnlyDictionary<string, string> InlineChecks { get; } = new Dictionary<string, string>
    {
        ["Rehearsing/Reading/DumpLimits.cs"] = "the size of an archive, while it is unpacked",
        ["Rehearsing/Reading/DumpText.cs"] = "the size of a file, while it is read",
    };
}
