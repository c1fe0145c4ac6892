namespace MiniKube.Raft.Tests.Parts;

public sealed class ConfChangerTests
{
    private static readonly ConfState Start = new() { Voters = [1, 2, 3], Learners = [4] };

    [Theory]
    [InlineData(ConfChangeType.AddVoter, 4, "voters=(1 2 3 4)")]
    [InlineData(ConfChangeType.Remove, 4, "voters=(1 2 3)")]
    [InlineData(ConfChangeType.AddLearner, 3, "voters=(1 2) learners=(3 4)")]
    [InlineData(ConfChangeType.AddLearner, 4, "voters=(1 2 3) learners=(4)")]
    public void A_member_has_one_role(ConfChangeType type, int id, string after) =>
        Assert.Equal(after, ConfChanger.Apply(Start, ConfChange.Single(type, (ulong)id))?.ToString());

    [Fact]
    public void Several_changes_pass_through_a_joint_configuration_in_which_a_demoted_member_still_votes()
    {
        var change = new ConfChange { Steps = [new(ConfChangeType.AddVoter, 5), new(ConfChangeType.AddLearner, 3)] };
        ConfState joint = ConfChanger.Apply(Start, change)!;
        Assert.Equal("voters=(1 2 5)&&(1 2 3) learners=(4) learners_next=(3) autoleave", joint.ToString());
        Assert.Null(ConfChanger.Apply(joint, ConfChange.Single(ConfChangeType.AddVoter, 6)));
        Assert.Equal("voters=(1 2 5) learners=(3 4)", ConfChanger.Apply(joint, ConfChange.LeaveJoint)?.ToString());
    }

    [Fact]
    public void Only_a_joint_configuration_can_be_left() => Assert.Null(ConfChanger.Apply(Start, ConfChange.LeaveJoint));

    [Fact]
    public void Configurations_that_differ_in_any_part_are_not_equal() => Assert.DoesNotContain(Start, (ConfState[])
    [
        Start with { Voters = [1] }, Start with { VotersOutgoing = [1] }, Start with { Learners = [] },
        Start with { LearnersNext = [3] }, Start with { AutoLeave = true },
    ]);
}
