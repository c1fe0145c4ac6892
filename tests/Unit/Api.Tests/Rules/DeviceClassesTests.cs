using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.Api.Tests.Rules;

public sealed class DeviceClassesTests
{
    [Fact]
    public void The_newest_class_provides_a_resource_and_then_the_first_by_name()
    {
        var classes = DeviceClasses.ByExtendedResource([Class("a", day: 1), Class("c", day: 2), Class("b", day: 2)]);
        Assert.Equal(("b", "a"), (classes["example.com/gpu"].Name, classes["deviceclass.resource.kubernetes.io/a"].Name));
    }

    private static DeviceClass Class(string name, int day) => new()
    {
        Metadata = new() { Name = name, CreationTimestamp = DateTimeOffset.UnixEpoch.AddDays(day) },
        Spec = new() { ExtendedResourceName = "example.com/gpu" },
    };
}
