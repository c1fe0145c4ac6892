namespace MiniKube.ControlPlane.Scheduler.Devices.Allocation;

/// <summary>Bipartite matching by augmenting paths (Kuhn's algorithm), between needs and the resources for which they compete.</summary>
internal static class Matching
{
    /// <summary>Whether every need can get as many units as it counts.</summary>
    /// <param name="resourceOf">What picking a device uses up: the device itself, or the value of an attribute.</param>
    /// <param name="unitsOf">How many units the device's resource has.</param>
    public static bool Exists(Need[] needs, Func<PoolDevice, object> resourceOf, Func<PoolDevice, int> unitsOf)
    {
        var holders = new Dictionary<object, Need?[]>();
        return needs.All(need => Enumerable.Range(0, need.Count).All(_ => Place(need, [])));

        bool Place(Need need, HashSet<object> visited)
        {
            foreach (var device in need.Candidates)
            {
                var resource = resourceOf(device);
                if (!visited.Add(resource)) continue;
                if (!holders.TryGetValue(resource, out var units)) holders[resource] = units = new Need?[unitsOf(device)];
                var unit = Array.IndexOf(units, null);
                if (unit < 0) unit = Array.FindIndex(units, holder => Place(holder!, visited));
                if (unit < 0) continue;
                units[unit] = need;
                return true;
            }

            return false;
        }
    }
}
