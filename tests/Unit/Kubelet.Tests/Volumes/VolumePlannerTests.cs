namespace MiniKube.Kubelet.Tests.Volumes;

public sealed class VolumePlannerTests
{
    /// <summary>A record is <c>pod/volume=phase@device</c>; the first is the one in question.</summary>
    [Theory]
    [InlineData("a/v=InDoubt", true, "Stage Publish")]
    [InlineData("a/v=InDoubt", false, "Unpublish Forget")]
    [InlineData("a/v=InDoubt@disk", true, "Stage Publish")]
    [InlineData("a/v=InDoubt@disk", false, "Unpublish Unstage")]
    [InlineData("a/v=Staged@disk", true, "Publish")]
    [InlineData("a/v=Staged@disk", false, "Unstage")]
    [InlineData("a/v=Published@disk", true, "")]
    [InlineData("a/v=Stale@disk", true, "Publish")]
    [InlineData("a/v=Stale@disk", false, "Unpublish Unstage")]
    [InlineData("a/v=Published", false, "Unpublish Forget")]
    [InlineData("a/v=Published@disk b/v=Published@disk", false, "Unpublish Forget")]
    [InlineData("a/v=Published@disk b/v=InDoubt@disk", false, "Unpublish Forget")]
    [InlineData("a/v=Published@disk a/w=Published@disk", false, "Unpublish Forget")]
    [InlineData("a/v=Published@disk b/v=Published@other c/v=Published", false, "Unpublish Unstage")]
    [InlineData("a/v=Published b/v=Published", false, "Unpublish Forget")]
    public void A_volume_is_brought_to_its_pod_and_back(string records, bool wanted, string steps)
    {
        var all = records.Split(' ').Select(Parse).ToList();
        var made = new List<VolumeStep>();
        while (all[0] is { } record && VolumePlanner.Next(all, record, wanted) is { } step)
        {
            made.Add(step);
            if (step is VolumeStep.Unstage or VolumeStep.Forget) break;
            all[0] = record with { Phase = step == VolumeStep.Publish ? VolumePhase.Published : VolumePhase.Staged };
        }
        Assert.Equal(steps, string.Join(' ', made));
    }

    private static VolumeRecord Parse(string text)
    {
        var parts = text.Split('/', '=', '@');
        return new VolumeRecord
        {
            PodUid = parts[0],
            Source = new ResolvedVolume(new Volume { Name = parts[1] }),
            Type = "test",
            Phase = Enum.Parse<VolumePhase>(parts[2]),
            Device = parts.ElementAtOrDefault(3),
        };
    }
}
