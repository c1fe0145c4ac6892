namespace MiniKube.ControlPlane.ApiServer.Requests.Validation;

/// <summary>Shows without allocating that a few numbers are all different. It can mistake a new number for a known one.</summary>
internal struct QuickSet
{
    private const uint Slots = 61;

    private ulong _taken;

    /// <returns>False if the number may have been added before.</returns>
    public bool Add(int number)
    {
        ulong before = _taken;
        _taken |= 1UL << (int)((uint)number % Slots);
        return _taken != before;
    }
}
