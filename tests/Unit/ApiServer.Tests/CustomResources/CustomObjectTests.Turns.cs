using MiniKube.ControlPlane.ApiServer.FlowControl;

namespace MiniKube.ApiServer.Tests.CustomResources;

public sealed partial class CustomObjectTests
{
    [Theory]
    [InlineData(""" "pattern":"[a-z]{1,253}x$" """)]
    [InlineData(""" "x-kubernetes-validations":[{"rule":"self.replace('a', self) != ''"}] """)]
    [InlineData(""" "x-kubernetes-validations":[{"rule":"self.matches('[a-z]{1,253}x$')"}] """)]
    public async Task An_expensive_check_waits_for_its_turn_and_has_the_same_result(string check)
    {
        var c = Context(Describe($$"""{"spec":{"type":"string","maxLength":2000,{{check}} } }"""));
        int Errors(int length) => c.Resource.Strategy.ValidateSubresourceUpdate(
            c, "status", Thing($"\"spec\":\"{new string('a', length)}x\""), Thing("\"status\":1")).Count();

        Assert.Equal(0, await ExpectTurnAsync(LongWork.Expressions, () => Errors(1), () => Errors(1900)));
    }
}
