namespace MiniKube.Architecture.Tests;

/// <summary>Holds the layers of <c>mk</c>.</summary>
public sealed class MkLayerTests() : LayerTests("src/Cli/Mk", Layers)
{
    private static readonly (string Folder, string[] MayUse)[] Layers =
    [
        ("Printing", []),
        ("Parsing", ["Printing"]),
        ("Needs", ["Parsing"]),
        ("Help", ["Needs"]),
        ("Images", []),
        ("Resources", ["Printing", "Parsing"]),
        ("StoreAccess", ["Parsing"]),
        ("Describing", ["Printing", "Resources"]),
        ("Traces", ["Printing", "Needs", "Resources"]),
        ("Doctor", ["Printing", "StoreAccess"]),
        ("Drills", ["Printing", "Resources"]),
        ("Mysteries", ["Doctor", "Drills"]),
        ("Exploring", ["Printing", "Parsing", "Resources"]),
        ("Rehearsing", ["Printing", "Resources", "Exploring"]),
        ("Commands",
        [
            "Printing", "Parsing", "Needs", "Help", "Images", "Resources", "StoreAccess", "Describing", "Traces", "Doctor", "Drills",
            "Mysteries", "Exploring", "Rehearsing",
        ]),
        ("Kinds", ["Needs", "StoreAccess", "Doctor", "Mysteries", "Commands"]),
    ];

    protected override IReadOnlyDictionary<string, string> InlineChecks { get; } = new Dictionary<string, string>
    {
        ["Rehearsing/Reading/DumpLimits.cs"] = "the size of an archive, while it is unpacked",
        ["Rehearsing/Reading/DumpText.cs"] = "the size of a file, while it is read",
    };
}

/// <summary>Holds the layers among the families of commands.</summary>
public sealed class MkCommandLayerTests() : LayerTests("src/Cli/Mk/Commands", Layers)
{
    private static readonly (string Folder, string[] MayUse)[] Layers =
    [
        ("Handover", []),
        ("Verbs", []),
        ("Nodes", []),
        ("Faults", []),
        ("Simulated", []),
        ("Machines", ["Verbs", "Nodes"]),
        ("Store", ["Machines"]),
        ("Completion", ["Faults"]),
    ];
}
