using System.Text.Json;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;

namespace MiniKube.Api.Tests.Rules;

public sealed class ControllerRevisionsTests
{
    [Theory]
    [InlineData("""{"spec": 1}""")]
    [InlineData("""{"spec": {"template": 1}}""")]
    [InlineData("""{"spec": {"template": {"spec": {"containers": 1}}}}""")]
    public void Invalid_data_has_no_template(string data) =>
        Assert.Null(new ControllerRevision { Data = JsonElement.Parse(data) }.Template());
}
