using MiniKube.Node.Kubelet.Images.Registries;

namespace MiniKube.Kubelet.Tests;

public sealed class MemorySlotsTests
{
    [Fact]
    public async Task Namespaces_take_turns_at_the_slots_of_the_node()
    {
        var slots = new MemorySlots(2);
        var claims = "aabc".Select(ns => slots.For($"{ns}")).ToList();
        var granted = claims.ConvertAll(claim => claim.RequireAsync(default));
        Assert.Equal([true, false, true, false], granted.Select(task => task.IsCompleted));

        claims[0].Dispose();

        await granted[3].WaitAsync(TimeSpan.FromMinutes(1));
        Assert.False(granted[1].IsCompleted);
    }
}
