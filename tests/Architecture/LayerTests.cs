namespace MiniKube.Architecture.Tests;

/// <summary>Holds a component to a table of which folders may use which, where that says more than "no cycle".</summary>
/// <param name="root">The component's folder.</param>
/// <param name="layers">From the lowest layer to the highest. All may use the root folder.</param>
public abstract class LayerTests(string root, (string Folder, string[] MayUse)[] layers) : ProtectionTests(root)
{
    [Fact]
    public void Every_folder_has_a_layer() =>
        Assert.Equal(layers.Select(l => l.Folder).Order(StringComparer.Ordinal),
            Sources().Select(s => s.Folder).Distinct().Where(folder => folder != "Composition").Order(StringComparer.Ordinal));

    [Fact]
    public void The_layers_have_no_cycle()
    {
        var order = layers.Select(l => l.Folder).ToList();
        Assert.Empty(layers.SelectMany(l => l.MayUse
            .Where(used => order.IndexOf(used) >= order.IndexOf(l.Folder) || !order.Contains(used))
            .Select(used => $"{l.Folder} -> {used}")));
    }

    [Fact]
    public void Folders_use_only_what_their_layer_may()
    {
        var allowed = layers.ToDictionary(l => l.Folder, l => l.MayUse);
        AssertNone(Uses().Where(use => use.Folder != "Composition" && use.Used != Limits && !allowed[use.Folder].Contains(use.Used)));
    }
}
