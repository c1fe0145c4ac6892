using System.Text;
using MiniKube.ControlPlane.ApiServer.Admission.Webhooks;

namespace MiniKube.ApiServer.Tests.Admission;

public sealed class WebhookPatchTests
{
    [Theory]
    [InlineData("""[{"op":"add","path":"/a","value":"copy"}]""", false)]
    [InlineData("""[{"op":"add","path":"/\u0061","value":{"op":"copy"}}]""", false)]
    [InlineData("""[{"op":"add","\u006fp":"c\u006fpy"}]""", true)]
    [InlineData("""[{"op":1},""", true)]
    public void Only_patches_that_may_copy_have_the_maximum_weight(string patch, bool isHeavy) =>
        Assert.Equal(isHeavy, WebhookPatch.MaxWeight(null, Encoding.UTF8.GetBytes(patch)) > 1 << 20);
}
